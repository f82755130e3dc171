package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.UserCode;
import conclave.protocol.Paths;
import conclave.protocol.SequenceCounter;
import conclave.protocol.Stat;
import conclave.recipes.PublishSubscribe.Message;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the messages of a {@link PublishSubscribe} to one subscriber, in order and one after the
 * other. Confined to the client's thread, except for {@link #stop}.
 */
final class MessageFeed {
  private static final Logger LOG = LoggerFactory.getLogger(MessageFeed.class);
  static final String PREFIX = "m-";

  static final long START = -1;

  private static final int READ_AHEAD_MESSAGES = 500;
  private static final int READ_AHEAD_BYTES = 4 << 20;

  private record Read(String name, CompletableFuture<Optional<Node>> node) {}

  private final ConclaveClient client;
  private final String messages;
  private final Function<Message, ? extends CompletionStage<?>> subscriber;
  private final LongConsumer dealtWith;
  private final CompletableFuture<Void> begun;
  private final Retries retries;
  private @Nullable LiveNames names;
  private boolean positioned;
  private boolean busy;
  private boolean stopped;
  private @Nullable CompletableFuture<Void> finished;
  private long position = START;
  private long lastDelivered = START;
  private final Deque<Read> requested = new ArrayDeque<>();

  /** Without a stored position, the feed must read as fast as publishers delete old messages. */
  private int mostRequested = READ_AHEAD_MESSAGES;

  /** The number of messages to request next, by the sizes of the last ones. */
  private int window = 1;

  /** The znode of the messages to which the position belongs; null before it is known. */
  private @Nullable Stat topic;

  /** The transaction that stored the position; 0 if it was not stored. */
  private long storedAt;

  /** The last message before which the topic was listed again. */
  private String listedFor = "";

  /** Starts after the existing messages. */
  MessageFeed(
      ConclaveClient client,
      String messages,
      Function<Message, ? extends CompletionStage<?>> subscriber,
      LongConsumer dealtWith,
      CompletableFuture<Void> begun) {
    this.client = client;
    this.messages = messages;
    this.retries = new Retries(client, "a subscriber of " + messages);
    this.subscriber = subscriber;
    this.dealtWith = dealtWith;
    this.begun = begun;
  }

  static boolean isMessage(String name) {
    return SequenceNumber.isNumbered(name, PREFIX);
  }

  /**
   * The number of a message for subscribers, which continues to grow when the server's rolls over.
   *
   * @param position the number of an earlier message, or {@link #START}
   */
  static long number(String name, long position) {
    int number = SequenceNumber.of(name, PREFIX);
    return position == START
        ? Integer.toUnsignedLong(number)
        : position + (number - (int) position);
  }

  MessageFeed behind(long number, long zxid) {
    position = number;
    storedAt = zxid;
    mostRequested = 1;
    positioned = true;
    return this;
  }

  void follow() {
    if (!stopped) {
      LiveNames followed =
          new LiveNames(
              client,
              messages,
              SequenceNumber.order(PREFIX),
              MessageFeed::isMessage,
              this::next,
              this::failed);
      names = followed;
      followed.start();
    }
  }

  private void failed(Throwable cause) {
    if (!retries.later(cause, this::follow)) {
      begun.completeExceptionally(cause);
    }
  }

  void stop() {
    client
        .executor()
        .execute(() -> {
          stopped = true;
          if (names != null) {
            names.close();
          }
        });
  }

  /** Delivers no further message; completes when the subscriber has processed the current one. */
  CompletableFuture<Void> finish() {
    if (finished == null) {
      finished = busy ? new CompletableFuture<>() : CompletableFuture.completedFuture(null);
    }
    return finished;
  }

  boolean isBusy() {
    return busy;
  }

  private void next() {
    LiveNames all = names;
    if (stopped || finished != null || busy) {
      return;
    }
    if (requested.isEmpty() && all != null && all.isListed()) {
      request(all);
    }
    Read read = requested.poll();
    if (read != null) {
      busy = true;
      read.node()
          .thenCompose(node -> deliver(read.name(), node))
          .whenComplete((done, failure) -> delivered(read.name(), failure));
    }
  }

  /** Requests the next message, and those that follow it without a gap. */
  private void request(LiveNames all) {
    if (!positioned) {
      positioned = true;
      position = all.names().isEmpty() ? START : number(all.names().last(), START);
    }
    if (isNew(all.parent())) {
      position = START;
      lastDelivered = START;
    }
    begun.complete(null);
    String name =
        position == START
            ? all.names().stream().findFirst().orElse(null)
            : all.names().higher(PREFIX + (int) position);
    if (name != null && !name.equals(listedFor) && followsAGap(name, all.parent())) {
      listedFor = name;
      all.mayHaveMissed();
    } else if (name != null) {
      int expected = SequenceNumber.of(name, PREFIX);
      for (String each : all.names().tailSet(name, true)) {
        if (requested.size() == window || SequenceNumber.of(each, PREFIX) != expected++) {
          break;
        }
        requested.add(new Read(each, RetriedReads.node(client, Paths.child(messages, each))));
      }
      window = mostRequested;
    }
  }

  /**
   * Whether an earlier message may be in neither the list nor an event. Servers send no event for a
   * znode that the client may not read.
   */
  private boolean followsAGap(String name, @Nullable Stat listed) {
    int number = SequenceNumber.of(name, PREFIX);
    return number != (int) position + 1
        && (listed == null || (number & Integer.MAX_VALUE) > SequenceCounter.of(listed));
  }

  /** Whether the messages are numbered from the beginning again, since their znode was deleted. */
  private boolean isNew(@Nullable Stat now) {
    Stat before = topic;
    topic = now == null ? before : now;
    return now != null
        && (before == null
            ? storedAt != 0 && now.czxid() > storedAt
            : now.czxid() != before.czxid() || now.ctimeMs() != before.ctimeMs());
  }

  private CompletionStage<?> deliver(String name, Optional<Node> found) {
    if (stopped || found.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Instant time = Instant.ofEpochMilli(found.get().stat().ctimeMs());
    Message message = new Message(number(name, position), RetriedReads.data(found.get()), time);
    window = Math.max(1, Math.min(window, READ_AHEAD_BYTES / (message.data().length + 1)));
    if (lastDelivered != START && message.number() > lastDelivered + 1) {
      LOG.warn(
          "A subscriber of {} skips the messages {} to {}, which were deleted before it read them",
          messages,
          lastDelivered + 1,
          message.number() - 1);
    }
    lastDelivered = message.number();
    return UserCode.call(() -> subscriber.apply(message).thenApply(done -> done));
  }

  private void delivered(String name, @Nullable Throwable failure) {
    client
        .executor()
        .execute(() -> {
          busy = false;
          if (stopped) {
            return;
          }
          if (failure == null) {
            retries.succeeded();
            position = number(name, position);
            dealtWith.accept(position);
            next();
          } else if (!client.isEnded()) {
            requested.clear();
            LOG.warn(
                "Message {} of {} was not processed, and will be delivered again",
                name,
                messages,
                failure);
            retries.later(this::next);
          }
          if (finished != null && !busy) {
            finished.complete(null);
          }
        });
  }
}
