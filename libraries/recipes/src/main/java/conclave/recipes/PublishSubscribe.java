package conclave.recipes;

import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Registration;
import conclave.client.UserCode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A topic: every subscriber receives every message, in the same order.
 *
 * <p><b>Guarantee.</b> A message is published exactly once, and ordered by its arrival at the
 * server. A subscriber without a name receives every message after its subscription once, even if
 * connections or sessions are lost. If it falls behind by more than the kept messages, it skips the
 * deleted ones and logs that.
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
  private static final Logger LOG = LoggerFactory.getLogger(PublishSubscribe.class);
  private static final String PREFIX = MessageFeed.PREFIX;
  private static final int KEPT_MESSAGES = 1_000;
  private static final int MAX_MESSAGES = 100_000;
  private static final int TRIM_EVERY = 50;

  /** Trimming lists all messages, so with a backlog it waits for this percentage of new ones. */
  private static final int TRIM_AFTER_PERCENT = 25;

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

  // Confined to the client's thread.
  private int untilTrim = TRIM_EVERY;
  private @Nullable String full;
  private boolean hasWarned;

  /** Keeps the order of the messages that wait for {@link #trimIfDue}; null before the first. */
  private @Nullable CompletableFuture<?> admitted;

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
    CompletableFuture<Void> published = client.newFuture();
    RecipeCalls.onClientThread(
        client,
        published,
        () -> {
          if (admitted == null) {
            admitted = trimIfDue();
            client.delayClose(admitted);
          }
          admitted = admitted.thenRun(() -> RecipeCalls.follow(add(data, published), published));
        });
    return published;
  }

  /** Lets objects that publish only a few messages trim as often together as one object would. */
  private CompletableFuture<?> trimIfDue() {
    return RecipeCalls.untilAnswered(client, () -> client.exists(messages))
        .thenCompose(stat -> {
          int count = stat.map(Stat::numChildren).orElse(0);
          boolean isDue =
              count >= max
                  || count > kept && client.runtime().random().nextInt(trimInterval(count)) == 0;
          return isDue ? trim() : CompletableFuture.<Void>completedFuture(null);
        })
        // A publisher needs no permission to read.
        .exceptionally(failure -> null);
  }

  private CompletableFuture<Void> add(byte[] data, CompletableFuture<?> call) {
    if (full == null) {
      if (--untilTrim == 0) {
        untilTrim = TRIM_EVERY;
        trim();
      }
      return offer(data, call);
    }
    return trim()
        .thenCompose(trimmed -> {
          String why = full;
          return why == null
              ? offer(data, call)
              : CompletableFuture.failedFuture(new IllegalStateException(why));
        });
  }

  private CompletableFuture<Void> offer(byte[] data, CompletableFuture<?> call) {
    if (call.isDone()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> offered = offers.add(PREFIX, data);
    call.whenComplete((done, failure) -> offered.cancel(false));
    return offered;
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
   *     when it has failed. {@link Registration#stop} waits for that stage, and stores the
   *     position.
   * @return completes when the topic keeps every message for this name; another process of that
   *     name may receive them
   */
  public CompletableFuture<Registration> subscribe(
      String name, From from, Function<Message, ? extends CompletionStage<?>> subscriber) {
    return new NamedSubscriber(client, messages, Paths.child(subscribers, name), from, subscriber)
        .start();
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
    client
        .executor()
        .execute(() -> {
          if (admitted != null) {
            admitted.thenRun(offers::delayClose);
          }
        });
    return journal.close();
  }

  /** Deletes the messages that all named subscribers have processed, except for the newest. */
  private CompletableFuture<Void> trim() {
    return RetriedReads.children(client, subscribers)
        .thenAcceptBoth(
            RecipeCalls.untilAnswered(client, () -> client.getChildren(messages)),
            (cursors, found) ->
                found.value().ifPresentOrElse(all -> trim(cursors, all), () -> full = null))
        .whenComplete((trimmed, failure) -> {
          if (failure != null && Failure.of(client, failure) == Failure.REFUSED && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                "Cannot delete old messages of {}, so the topic may grow without a limit: {}",
                messages,
                ConclaveException.causeOf(failure).getMessage());
          }
        });
  }

  /** Returns the number of messages to publish before the next trim. */
  private int trimInterval(int count) {
    return Math.max(
        TRIM_EVERY, Math.min((count - kept) / 100 * TRIM_AFTER_PERCENT, (max - count) / 2));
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
    untilTrim = trimInterval(left);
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

  private static boolean isBefore(Node cursor, String name, Stat topic) {
    long position = NamedSubscriber.position(cursor);
    // Messages are numbered from the beginning again after their znode was deleted.
    return position == START
        || cursor.stat().mzxid() < topic.czxid()
        || SequenceNumber.compare((int) position, SequenceNumber.of(name, PREFIX)) < 0;
  }
}
