package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.Backoff;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Refusal;
import conclave.client.Registration;
import conclave.client.TransactionOutcome;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Typed settings that several processes share. Values are validated before they are written, the
 * latest revisions are kept, and changes are reported to listeners.
 *
 * <p><b>Guarantee.</b> A change is applied exactly once together with its entry in the history, or
 * not at all, even if connections or sessions are lost. The future fails if the value is not
 * allowed; then nothing was written. A failed change can have been applied only if the client was
 * closed. Listeners receive the current value and every later one. A slow listener skips values,
 * but never the newest.
 *
 * <p><b>Layout.</b> {@code values/NAME} has the value as text, which any ZooKeeper tool can write.
 * {@code history/NAME/v-NUMBER} has a revision: the lines {@code author: NAME}, {@code id: UUID}
 * and perhaps {@code rolled back to: NUMBER}, an empty line and the text. Its time is the znode's
 * creation time. {@code history/NAME/journal} ensures that each change is applied once. A value
 * that another tool has written has no revision. If it isn't allowed, it is logged instead of
 * reported to listeners. Thread-safe. Futures complete, and listeners run, on the client's thread.
 *
 * <p>If the znodes of a setting exist, a change needs WRITE on {@code values/NAME} and CREATE on
 * {@code history/NAME}. READ and DELETE there are needed to look up lost answers and to delete old
 * revisions.
 */
public final class Configuration {
  private static final int KEPT_REVISIONS = 100;
  private static final int TRIM_EVERY = 10;
  private static final String ENTRY = "v-";

  /** The version of a value that doesn't exist. */
  private static final int ABSENT = -1;

  /**
   * One change of a setting.
   *
   * @param number grows with each change, not always by 1. If the revision was deleted before a
   *     reconnected client could read it, this is the greatest number that it can have had.
   * @param rolledBackTo the revision that was restored; empty for a new value
   */
  public record Revision(
      long number, String text, String author, Instant time, Optional<Long> rolledBackTo) {}

  private final ConclaveClient client;
  private final String values;
  private final String histories;
  private final String author;
  private final int kept;

  /** By the path of the history. */
  private final Map<String, Journal> journals = new ConcurrentHashMap<>();

  /**
   * Keeps 100 revisions of each setting.
   *
   * @param author the author of changes through this object, for the history
   */
  public Configuration(ConclaveClient client, String path, String author) {
    this(client, path, author, KEPT_REVISIONS);
  }

  /** Keeps about that many revisions of each setting, up to ten more or fewer. */
  public Configuration(ConclaveClient client, String path, String author, int keptRevisions) {
    if (author.indexOf('\n') >= 0) {
      throw new IllegalArgumentException("the author must be one line");
    }
    this.client = client;
    this.values = Paths.child(path, "values");
    this.histories = Paths.child(path, "history");
    this.author = author;
    this.kept = keptRevisions;
  }

  /** The value of a setting, or its default. */
  public <T> CompletableFuture<T> get(Setting<T> setting) {
    return RetriedReads.node(client, valuePath(setting)).thenApply(found -> value(setting, found));
  }

  private <T> T value(Setting<T> setting, Optional<Node> found) {
    if (found.isEmpty()) {
      return setting.whenUnset();
    }
    try {
      return setting.parse(RetriedReads.text(found.get()));
    } catch (IllegalArgumentException e) {
      throw new IllegalStateException(valuePath(setting) + ": " + e.getMessage(), e);
    }
  }

  /**
   * Changes a setting unconditionally. Throws an {@link IllegalArgumentException} immediately when
   * the value is not allowed.
   */
  public <T> CompletableFuture<Revision> set(Setting<T> setting, T value) {
    return overwrite(setting, setting.print(value));
  }

  /**
   * Changes a setting if its newest revision is the expected one.
   *
   * @return empty when another client has changed the setting
   */
  public <T> CompletableFuture<Optional<Revision>> compareAndSet(
      Setting<T> setting, Revision expected, T value) {
    return RecipeCalls.cancellable(
        client,
        call ->
            write(call, setting, setting.print(value), Optional.empty(), Optional.of(expected)));
  }

  /**
   * Changes a setting to a value given as text. The failure's message describes the error in the
   * text.
   */
  public CompletableFuture<Revision> setText(Setting<?> setting, String text) {
    setting.parse(text);
    return overwrite(setting, text);
  }

  private CompletableFuture<Revision> overwrite(Setting<?> setting, String text) {
    return RecipeCalls.cancellable(
        client,
        call ->
            write(call, setting, text, Optional.empty(), Optional.empty())
                .thenApply(Optional::orElseThrow));
  }

  /** Restores an earlier revision, as a new revision. */
  public CompletableFuture<Revision> rollBack(Setting<?> setting, long number) {
    return RecipeCalls.cancellable(client, call -> rollBack(call, setting, number));
  }

  private CompletableFuture<Revision> rollBack(
      CompletableFuture<?> call, Setting<?> setting, long number) {
    return history(setting)
        .thenCompose(revisions -> {
          Revision old =
              revisions.stream()
                  .filter(revision -> revision.number() == number)
                  .findAny()
                  .orElseThrow(() ->
                      new IllegalArgumentException(setting.name() + " has no revision " + number));
          setting.parse(old.text());
          return write(call, setting, old.text(), Optional.of(number), Optional.empty());
        })
        .thenApply(Optional::orElseThrow);
  }

  /** The kept revisions of a setting, the oldest first. */
  public CompletableFuture<List<Revision>> history(Setting<?> setting) {
    return entries(setting).thenApply(all -> all.stream().map(Entry::revision).toList());
  }

  /** Reports the current value and every later one that is allowed. */
  public <T> Registration onChange(Setting<T> setting, Consumer<T> listener) {
    return onChange(setting, listener, failure -> {});
  }

  /**
   * Reports values as {@link #onChange} does; {@code refused} receives values that aren't allowed,
   * and the end of the client.
   */
  public <T> Registration onChange(
      Setting<T> setting, Consumer<T> listener, Consumer<Throwable> refused) {
    AtomicReference<@Nullable T> told = new AtomicReference<>();
    Registration end = client.onEnd(refused::accept);
    Registration values =
        RetriedReads.follow(
            client,
            valuePath(setting),
            found -> {
              T value;
              try {
                value = value(setting, found);
              } catch (IllegalStateException e) {
                refused.accept(e);
                return;
              }
              if (!Objects.equals(told.getAndSet(value), value)) {
                listener.accept(value);
              }
            });
    return () -> {
      values.close();
      end.close();
    };
  }

  private String valuePath(Setting<?> setting) {
    return Paths.child(values, setting.name());
  }

  private String historyPath(Setting<?> setting) {
    return Paths.child(histories, setting.name());
  }

  private CompletableFuture<Optional<Revision>> write(
      CompletableFuture<?> call,
      Setting<?> setting,
      String text,
      Optional<Long> rolledBackTo,
      Optional<Revision> expected) {
    String id = client.runtime().newUuid().toString();
    String back = rolledBackTo.map(number -> "rolled back to: " + number + "\n").orElse("");
    byte[] entry =
        ("author: " + author + "\nid: " + id + "\n" + back + "\n" + text).getBytes(UTF_8);
    return attempt(new Change(call, setting, text, rolledBackTo, expected, id, entry), 0);
  }

  /**
   * A change that is applied exactly once.
   *
   * @param entry the entry in the history, with the id
   */
  private record Change(
      CompletableFuture<?> call,
      Setting<?> setting,
      String text,
      Optional<Long> rolledBackTo,
      Optional<Revision> expected,
      String id,
      byte[] entry) {}

  /**
   * Writes on the condition that the value is the one that was read.
   *
   * @param failures in a row
   */
  private CompletableFuture<Optional<Revision>> attempt(Change change, int failures) {
    String path = valuePath(change.setting());
    return RecipeCalls.untilAnswered(
            client, () -> client.sync(path).thenCompose(synced -> client.exists(path)))
        .thenCompose(stat ->
            isAsExpected(change)
                .thenCompose(same ->
                    same
                        ? CopiedAcl.of(client, path)
                            .thenCompose(
                                acl -> commit(change, stat.map(Stat::version).orElse(ABSENT), acl))
                            .thenCompose(done -> answered(change, failures + 1, done))
                        : CompletableFuture.completedFuture(Optional.empty())));
  }

  private CompletableFuture<Boolean> isAsExpected(Change change) {
    return change.expected().isEmpty()
        ? CompletableFuture.completedFuture(true)
        : RetriedReads.names(client, historyPath(change.setting()))
            .thenApply(Configuration::inOrder)
            .thenApply(names ->
                !names.isEmpty()
                    && numberOf(names.get(names.size() - 1)) == change.expected().get().number());
  }

  private CompletableFuture<TransactionOutcome> commit(Change change, int version, List<Acl> acl) {
    String path = valuePath(change.setting());
    String history = historyPath(change.setting());
    byte[] value = change.text().getBytes(UTF_8);
    return journals
        .computeIfAbsent(history, at -> Journal.below(client, at))
        .makeUnless(
            change.call(),
            transaction ->
                (version == ABSENT
                        ? transaction.create(path, value, CreateMode.PERSISTENT)
                        : transaction.setData(path, value, version))
                    .create(
                        Paths.child(history, ENTRY),
                        change.entry(),
                        CreateMode.PERSISTENT_SEQUENTIAL,
                        acl));
  }

  private CompletableFuture<Optional<Revision>> answered(
      Change change, int attempts, TransactionOutcome outcome) {
    if (outcome.was(Refusal.NO_NODE) && attempts < Backoff.MOST_ATTEMPTS) {
      return makeRoom(change.setting())
          .thenCompose(made -> Backoff.pause(client, attempts - 1))
          .thenCompose(paused -> attempt(change, attempts));
    }
    if (outcome.was(Refusal.BAD_VERSION) || outcome.was(Refusal.NODE_EXISTS)) {
      return Backoff.pause(client, Backoff.afterConflict(client.runtime(), attempts))
          .thenCompose(paused -> attempt(change, attempts));
    }
    List<TransactionOutcome.Result> results = outcome.orThrow();
    if (results.isEmpty()) {
      return find(change).thenApply(Optional::of);
    }
    Stat made = results.get(1).stat();
    long number = numberOf(Paths.name(results.get(1).path()));
    // Creating the journal takes a number, too, so the entries can have odd numbers only.
    if (number % TRIM_EVERY < 2) {
      trim(change.setting());
    }
    return CompletableFuture.completedFuture(
        Optional.of(revision(change, number, made == null ? 0 : made.ctimeMs())));
  }

  /**
   * Reads the revision of a change whose answer was lost. If it has been deleted since, the result
   * precedes the oldest one that is kept.
   */
  private CompletableFuture<Revision> find(Change change) {
    return entries(change.setting())
        .thenApply(entries -> {
          for (Entry entry : entries) {
            if (entry.id().equals(change.id())) {
              return entry.revision();
            }
          }
          Revision oldest = entries.isEmpty() ? revision(change, 1, 0) : entries.get(0).revision();
          return revision(change, oldest.number() - 1, oldest.time().toEpochMilli());
        });
  }

  private Revision revision(Change change, long number, long timeMs) {
    return new Revision(
        number, change.text(), author, Instant.ofEpochMilli(timeMs), change.rolledBackTo());
  }

  private CompletableFuture<Void> makeRoom(Setting<?> setting) {
    return RecipeCalls.untilAnswered(
        client,
        () ->
            client.ensurePath(values).thenCompose(made -> client.ensurePath(historyPath(setting))));
  }

  private record Entry(Revision revision, String id) {}

  private CompletableFuture<List<Entry>> entries(Setting<?> setting) {
    String path = historyPath(setting);
    return RetriedReads.names(client, path)
        .thenCompose(names -> RetriedReads.nodes(client, path, inOrder(names)))
        .thenApply(found ->
            found.entrySet().stream()
                .map(entry ->
                    parse(
                        entry.getKey(),
                        RetriedReads.text(entry.getValue()),
                        entry.getValue().stat().ctimeMs()))
                .toList());
  }

  private static List<String> inOrder(List<String> names) {
    return names.stream()
        .filter(name -> SequenceNumber.isNumbered(name, ENTRY))
        .sorted(SequenceNumber.order(ENTRY))
        .toList();
  }

  private static long numberOf(String name) {
    return Integer.toUnsignedLong(SequenceNumber.of(name, ENTRY));
  }

  private static Entry parse(String name, String content, long timeMs) {
    int end = content.indexOf("\n\n");
    String text = end < 0 ? "" : content.substring(end + 2);
    String author = "";
    String id = "";
    Optional<Long> rolledBackTo = Optional.empty();
    for (String line : (end < 0 ? content : content.substring(0, end)).split("\n", -1)) {
      int colon = line.indexOf(": ");
      String value = colon < 0 ? "" : line.substring(colon + 2);
      switch (colon < 0 ? "" : line.substring(0, colon).toLowerCase(Locale.ROOT)) {
        case "author" -> author = value;
        case "id" -> id = value;
        case "rolled back to" -> rolledBackTo = Optional.of(Long.valueOf(value));
        default -> {
          // A later version may add other fields.
        }
      }
    }
    return new Entry(
        new Revision(numberOf(name), text, author, Instant.ofEpochMilli(timeMs), rolledBackTo), id);
  }

  /** Deletes the oldest revisions. If that fails, the next change tries again. */
  private void trim(Setting<?> setting) {
    String path = historyPath(setting);
    RetriedReads.names(client, path)
        .thenApply(Configuration::inOrder)
        .thenAccept(names -> {
          for (String name : names.subList(0, Math.max(0, names.size() - kept))) {
            client.delete(Paths.child(path, name), ConclaveClient.ANY_VERSION);
          }
        });
  }
}
