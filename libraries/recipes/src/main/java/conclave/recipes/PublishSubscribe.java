package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Refusal;
import conclave.client.RefusedException;
import conclave.client.Registration;
import conclave.client.UserCode;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A topic: every subscriber receives every message, in the same order.
 *
 * <p><b>Guarantee.</b> A message is published exactly once, and ordered by its arrival at the
 * server. A subscriber without a name receives every message after its subscription once, even if
 * connections or sessions are lost. It skips messages that were deleted while it was disconnected.
 *
 * <p>A subscriber with a name receives every message at least once, in order. Its position is
 * stored at the server, and the next process that subscribes under that name continues there. If
 * several processes subscribe under one name, only one of them receives messages. When its session
 * ends, another process takes over, and may receive the last message again.
 *
 * <p>A message is deleted when all named subscribers have processed it and enough later ones exist.
 * So a named subscriber that never returns must be {@linkplain #forget forgotten}. Otherwise
 * publishing fails at a limit and names it.
 *
 * <p><b>Layout.</b> {@code messages/m-NUMBER} for each message. {@code subscribers/NAME} has the
 * number of the last message that the subscriber has processed; its ephemeral child {@code active}
 * belongs to the process that receives messages. Thread-safe. Futures complete, and subscribers are
 * called, on the client's thread.
 */
public final class PublishSubscribe {
  private static final String PREFIX = MessageFeed.PREFIX;
  private static final String ACTIVE = "active";
  private static final int KEPT_MESSAGES = 1_000;
  private static final int MAX_MESSAGES = 100_000;
  private static final int TRIM_EVERY = 50;

  private static final long START = MessageFeed.START;

  /** The first message that a new subscriber receives. */
  public enum From {
    /** The oldest message that is kept. */
    EARLIEST,
    /** The first message after its subscription. */
    NOW
  }

  /**
   * A message.
   *
   * @param number grows with each message, not always by 1
   * @param time when the server has received it
   */
  public record Message(long number, byte[] data, Instant time) {}

  private final ConclaveClient client;
  private final String messages;
  private final String subscribers;
  private final int kept;
  private final int max;
  private final Journal journal;
  private final OfferBatcher offers;
  private final AtomicInteger published = new AtomicInteger();
  private volatile @Nullable String full;

  /** A topic that keeps at least 1,000 and at most 100,000 messages. */
  public PublishSubscribe(ConclaveClient client, String path) {
    this(client, path, KEPT_MESSAGES, MAX_MESSAGES);
  }

  /**
   * A topic with other limits.
   *
   * @param keptMessages the number of newest messages that are always kept
   * @param maxMessages the approximate number of messages at which publishing fails
   */
  public PublishSubscribe(ConclaveClient client, String path, int keptMessages, int maxMessages) {
    this.client = client;
    this.messages = Paths.child(path, "messages");
    this.subscribers = Paths.child(path, "subscribers");
    this.kept = keptMessages;
    this.max = maxMessages;
    this.journal = new Journal(client, messages);
    this.offers = new OfferBatcher(client, messages, journal);
  }

  /** Publishes a message; completes when every subscriber will receive it. */
  public CompletableFuture<Void> publish(byte[] data) {
    if (full == null) {
      if (published.incrementAndGet() % TRIM_EVERY == 0) {
        trim();
      }
      return offers.add(PREFIX, data);
    }
    return trim()
        .thenCompose(
            trimmed -> {
              String why = full;
              return why == null
                  ? offers.add(PREFIX, data)
                  : CompletableFuture.failedFuture(new IllegalStateException(why));
            });
  }

  /**
   * Delivers every message from now on, as long as this process lives.
   *
   * @return completes when the subscription has begun: it receives every message published after
   *     that
   */
  public CompletableFuture<Registration> subscribe(Consumer<Message> subscriber) {
    CompletableFuture<Void> begun = client.newFuture();
    MessageFeed feed =
        new MessageFeed(
            client,
            messages,
            message -> {
              UserCode.notify(subscriber, message);
              return CompletableFuture.completedFuture(null);
            },
            number -> {},
            begun);
    RecipeCalls.onClientThread(client, begun, feed::follow);
    return Started.orClosed(begun.<Registration>thenApply(done -> feed::stop), feed::stop);
  }

  /**
   * Delivers every message from the stored position of this name.
   *
   * @param from where to begin if the name is new
   * @param subscriber receives the next message when its stage is complete, and the same one again
   *     when it has failed
   * @return completes when the topic keeps every message for this name; another process of that
   *     name may receive them
   */
  public CompletableFuture<Registration> subscribe(
      String name, From from, Function<Message, ? extends CompletionStage<?>> subscriber) {
    Durable durable = new Durable(name, from, subscriber);
    RecipeCalls.onClientThread(client, durable.begun, durable::begin);
    return Started.orClosed(
        durable.begun.<Registration>thenApply(begun -> durable::stop), durable::stop);
  }

  /**
   * Ends the subscription of a name, so that no message is kept for it. Close the registrations of
   * that name first: a subscriber that still runs subscribes again, as a new one.
   */
  public CompletableFuture<Void> forget(String name) {
    return RecipeCalls.untilAnswered(
        client, () -> client.deleteTree(Paths.child(subscribers, name)));
  }

  /**
   * Deletes this object's journal from the server. Subscriptions continue until they are closed.
   */
  public CompletableFuture<Void> close() {
    return journal.close();
  }

  /**
   * A process that receives the messages of a name, or waits for its turn. On the client's thread.
   */
  private final class Durable {
    private final String cursor;
    private final String active;
    private final From from;
    private final Function<Message, ? extends CompletionStage<?>> subscriber;
    private final byte[] mark = client.runtime().newUuid().toString().getBytes(UTF_8);
    private final CompletableFuture<Void> begun = client.newFuture();
    private final Retries retries;
    private @Nullable Turn turn;
    private CompletableFuture<?> waiting = CompletableFuture.completedFuture(null);
    private boolean stopped;

    Durable(String name, From from, Function<Message, ? extends CompletionStage<?>> subscriber) {
      this.cursor = Paths.child(subscribers, name);
      this.active = Paths.child(cursor, ACTIVE);
      this.from = from;
      this.subscriber = subscriber;
      this.retries = new Retries(client, "the subscriber " + cursor);
    }

    /** Waits for this process's turn, which begins the subscription if the name is new. */
    void begin() {
      if (stopped) {
        return;
      }
      ConclaveClient bound = client.inThisSession();
      Claim.make(bound, active, mark, this::makeCursor)
          .thenCompose(
              token -> {
                begun.complete(null);
                return token.isPresent()
                    ? new Turn(bound, token.get()).run()
                    : waitForTurn().thenApply(free -> null);
              })
          .whenComplete(
              (over, failure) -> {
                boolean isWithoutRoot =
                    ConclaveException.causeOf(failure) instanceof RefusedException refused
                        && refused.error() == ErrorCode.NO_NODE;
                if (stopped || client.isEnded() || isWithoutRoot && !begun.isDone()) {
                  begun.completeExceptionally(ConclaveException.causeOf(failure));
                } else if (failure == null) {
                  retries.later(this::begin);
                } else {
                  retries.later(failure, this::begin);
                }
              });
    }

    private CompletableFuture<?> waitForTurn() {
      if (!stopped) {
        waiting = RetriedReads.gone(client, active);
      }
      return waiting;
    }

    private CompletableFuture<Void> done() {
      return CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Long> firstPosition() {
      if (from == From.EARLIEST) {
        return CompletableFuture.completedFuture(START);
      }
      return RecipeCalls.untilAnswered(client, () -> client.sync(messages))
          .thenCompose(synced -> RetriedReads.names(client, messages))
          .thenApply(
              names ->
                  names.stream()
                      .filter(MessageFeed::isMessage)
                      .max(SequenceNumber.order(PREFIX))
                      .map(name -> MessageFeed.number(name, START))
                      .orElse(START));
    }

    private CompletableFuture<Void> makeCursor() {
      return client
          .ensurePath(subscribers)
          .thenCompose(made -> firstPosition())
          .thenCompose(position -> client.create(cursor, text(position), CreateMode.PERSISTENT))
          .thenAccept(outcome -> outcome.orNullIf(Refusal.NODE_EXISTS));
    }

    void stop() {
      client
          .executor()
          .execute(
              () -> {
                stopped = true;
                waiting.cancel(false);
                if (turn != null) {
                  turn.stop();
                }
              });
    }

    /** The period in which this process receives the messages, because it owns the active znode. */
    private final class Turn {
      private final ConclaveClient bound;
      private final long token;
      private final MessageFeed feed =
          new MessageFeed(client, messages, subscriber, this::dealtWith, new CompletableFuture<>());
      private boolean saving;
      private boolean releasing;
      private boolean released;
      private long toSave = START;
      private long saved = START;

      Turn(ConclaveClient bound, long token) {
        this.bound = bound;
        this.token = token;
      }

      /** Completes when another process may have the next turn. */
      CompletableFuture<Void> run() {
        turn = this;
        return RecipeCalls.untilAnswered(bound, () -> bound.existsAndWatch(active))
            .thenCombine(
                RecipeCalls.untilAnswered(bound, () -> bound.sync(cursor))
                    .thenCompose(synced -> RetriedReads.node(bound, cursor)),
                (watched, read) -> {
                  if (stopped) {
                    stop();
                  } else if (read.isPresent()) {
                    retries.succeeded();
                    feed.behind(position(read.get()), read.get().stat().mzxid()).follow();
                  }
                  return watched.value().isEmpty() ? done() : watched.event().thenAccept(e -> {});
                })
            .thenCompose(over -> over)
            .whenComplete(
                (over, failure) -> {
                  turn = null;
                  feed.stop();
                });
      }

      private void dealtWith(long number) {
        retries.succeeded();
        toSave = number;
        save();
      }

      /** Saves the position, on the condition that it is this process's turn. */
      private void save() {
        if (saving || toSave == saved) {
          return;
        }
        saving = true;
        long number = toSave;
        RecipeCalls.untilAnswered(
                bound,
                () ->
                    bound
                        .transaction()
                        .check(active, 0)
                        .setData(cursor, text(number), ConclaveClient.ANY_VERSION)
                        .commit())
            .whenComplete(
                (outcome, failure) -> {
                  saving = false;
                  saved = number;
                  if (outcome != null && outcome.isCommitted()) {
                    save();
                  }
                  release();
                });
      }

      /** Ends the turn when the position is saved or can't be saved. */
      void stop() {
        feed.stop();
        releasing = true;
        release();
      }

      private void release() {
        if (releasing && !saving && !released) {
          // Only once: afterwards another process may have its turn.
          released = true;
          bound.deleteSurely(active, token);
        }
      }
    }
  }

  private static byte[] text(long number) {
    return Long.toString(number).getBytes(UTF_8);
  }

  /** Deletes the messages that all named subscribers have processed, except for the newest. */
  private CompletableFuture<?> trim() {
    return RetriedReads.children(client, subscribers)
        .thenCombine(
            RecipeCalls.untilAnswered(client, () -> client.getChildren(messages)),
            (cursors, found) -> {
              found.value().ifPresentOrElse(all -> trim(cursors, all), () -> full = null);
              return null;
            });
  }

  private void trim(Map<String, Node> cursors, Children all) {
    List<String> inOrder =
        all.names().stream()
            .filter(MessageFeed::isMessage)
            .sorted(SequenceNumber.order(PREFIX))
            .toList();
    String slowest = "";
    int removed = 0;
    for (String name : inOrder.subList(0, Math.max(0, inOrder.size() - kept))) {
      slowest =
          cursors.entrySet().stream()
              .filter(cursor -> isBefore(cursor.getValue(), name, all.stat()))
              .map(Map.Entry::getKey)
              .findFirst()
              .orElse("");
      if (!slowest.isEmpty()) {
        break;
      }
      client.delete(Paths.child(messages, name), ConclaveClient.ANY_VERSION);
      removed++;
    }
    int left = inOrder.size() - removed;
    full =
        left < max
            ? null
            : "the topic "
                + messages
                + " is full: "
                + left
                + " messages are kept for the subscriber "
                + slowest
                + ". It must subscribe again or be forgotten";
  }

  private static long position(Node cursor) {
    String text = RetriedReads.text(cursor).trim();
    return text.isEmpty() ? START : Long.parseLong(text);
  }

  private static boolean isBefore(Node cursor, String name, Stat topic) {
    long position = position(cursor);
    // Messages are numbered from the beginning again after their znode was deleted.
    return position == START
        || cursor.stat().mzxid() < topic.czxid()
        || SequenceNumber.compare((int) position, SequenceNumber.of(name, PREFIX)) < 0;
  }
}
