package conclave.recipes;

import static conclave.recipes.MessageFeed.START;
import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Refusal;
import conclave.client.RefusedException;
import conclave.client.Registration;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import conclave.recipes.PublishSubscribe.From;
import conclave.recipes.PublishSubscribe.Message;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A process that receives the messages of a name in a {@link PublishSubscribe}, or waits for its
 * turn. Confined to the client's thread, except for the methods of {@link Registration}.
 */
final class NamedSubscriber implements Registration {
  private final ConclaveClient client;
  private final String messages;
  private final String cursor;
  private final String active;
  private final From from;
  private final Function<Message, ? extends CompletionStage<?>> subscriber;
  private final byte[] mark;
  private final CompletableFuture<Void> begun;
  private final CompletableFuture<Void> left = new CompletableFuture<>();
  private final Retries retries;
  private @Nullable Turn turn;
  private CompletableFuture<?> waiting = CompletableFuture.completedFuture(null);

  /** The attempt to get a turn, together with that turn. */
  private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);

  /** The subscriber's work on the last message, which may outlast its turn. */
  private CompletableFuture<?> processing = CompletableFuture.completedFuture(null);

  private boolean stopped;

  /**
   * @param cursor the znode with the position of the name
   */
  NamedSubscriber(
      ConclaveClient client,
      String messages,
      String cursor,
      From from,
      Function<Message, ? extends CompletionStage<?>> subscriber) {
    this.client = client;
    this.messages = messages;
    this.cursor = cursor;
    this.active = Paths.child(cursor, "active");
    this.from = from;
    this.subscriber = subscriber;
    this.mark = client.runtime().newUuid().toString().getBytes(UTF_8);
    this.begun = client.newFuture();
    this.retries = new Retries(client, "the subscriber " + cursor);
  }

  /** The number of the last message that the subscriber of this znode has processed. */
  static long position(Node cursor) {
    String text = RetriedReads.text(cursor).trim();
    return text.isEmpty() ? START : Long.parseLong(text);
  }

  private static byte[] text(long position) {
    return Long.toString(position).getBytes(UTF_8);
  }

  CompletableFuture<Registration> start() {
    RecipeCalls.onClientThread(client, begun, this::begin);
    return Started.orClosed(begun.<Registration>thenApply(done -> this), this::close);
  }

  @Override
  public void close() {
    client
        .executor()
        .execute(() -> {
          takeNoMore();
          endTurn();
        });
  }

  @Override
  public CompletableFuture<Boolean> stop(Duration within) {
    client
        .executor()
        .execute(() -> {
          takeNoMore();
          if (turn != null) {
            turn.feed.finish().thenRun(turn::end);
          }
        });
    return Stopping.within(client, within, left, this::endTurn);
  }

  private void takeNoMore() {
    stopped = true;
    client.delayClose(left);
    waiting.cancel(false);
    Turn last = turn;
    attempt.whenComplete((over, failure) -> {
      if (last == null || last.saved == last.toSave) {
        left.complete(null);
      } else {
        left.completeExceptionally(new IllegalStateException(cursor + " wasn't stored"));
      }
    });
  }

  /** Returns whether the subscriber is still processing a message. */
  private boolean endTurn() {
    Turn current = turn;
    if (current == null) {
      return false;
    }
    current.end();
    return current.feed.isBusy();
  }

  /** Waits for this process's turn, which begins the subscription if the name is new. */
  private void begin() {
    if (stopped) {
      return;
    }
    if (!processing.isDone()) {
      processing.thenRunAsync(this::begin, client.executor());
      return;
    }
    ConclaveClient bound = client.inThisSession();
    attempt =
        Claim.make(bound, active, mark, this::makeCursor)
            .thenCompose(token -> {
              begun.complete(null);
              return token.isPresent()
                  ? new Turn(bound, token.get()).run()
                  : waitForTurn().thenApply(free -> null);
            });
    attempt.whenComplete((over, failure) -> {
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

  private CompletableFuture<Long> firstPosition() {
    if (from == From.EARLIEST) {
      return CompletableFuture.completedFuture(START);
    }
    return RecipeCalls.untilAnswered(client, () -> client.sync(messages))
        .thenCompose(synced -> RetriedReads.names(client, messages))
        .thenApply(names ->
            names.stream()
                .filter(MessageFeed::isMessage)
                .max(SequenceNumber.order(MessageFeed.PREFIX))
                .map(name -> MessageFeed.number(name, START))
                .orElse(START));
  }

  private CompletableFuture<Void> makeCursor() {
    return client
        .ensurePath(Paths.parent(cursor))
        .thenCompose(made -> firstPosition())
        .thenCompose(position -> client.create(cursor, text(position), CreateMode.PERSISTENT))
        .thenAccept(outcome -> outcome.orNullIf(Refusal.NODE_EXISTS));
  }

  /** The period in which this process receives the messages, because it owns the active znode. */
  private final class Turn {
    private final ConclaveClient bound;
    private final long token;
    private final MessageFeed feed =
        new MessageFeed(
            client, messages, this::deliver, this::dealtWith, new CompletableFuture<>());
    private final Retries saveRetries = new Retries(client, "the position in " + cursor);
    private boolean saving;
    private boolean ending;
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
                  end();
                } else if (read.isPresent()) {
                  retries.succeeded();
                  feed.behind(position(read.get()), read.get().stat().mzxid()).follow();
                }
                return watched.value().isEmpty()
                    ? CompletableFuture.<Void>completedFuture(null)
                    : watched.event().thenAccept(event -> {});
              })
          .thenCompose(over -> over)
          .whenComplete((over, failure) -> {
            turn = null;
            // After a refused read the znode still exists, and would block the next turn.
            end();
          });
    }

    private CompletionStage<?> deliver(Message message) {
      if (RecipeCalls.hasLostItsSession(bound)) {
        // Another process may have its turn already.
        feed.stop();
        return CompletableFuture.completedFuture(null);
      }
      CompletionStage<?> work = subscriber.apply(message);
      processing = work.handle((done, failure) -> true).toCompletableFuture();
      return work;
    }

    private void dealtWith(long number) {
      retries.succeeded();
      toSave = number;
      save();
    }

    /** Saves the position, on the condition that it is this process's turn. */
    private void save() {
      if (saving || released || turn != this || toSave == saved) {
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
          .thenAccept(outcome -> {
            if (!outcome.was(Refusal.NO_NODE)) {
              outcome.orThrow();
            }
          })
          .whenComplete((done, failure) -> {
            saving = false;
            if (failure == null) {
              saveRetries.succeeded();
              saved = number;
              save();
            } else {
              saveRetries.later(failure, this::save);
            }
            release();
          });
    }

    /** Ends the turn when the position is saved or can't be saved. */
    void end() {
      feed.stop();
      ending = true;
      save();
      release();
    }

    private void release() {
      if (ending && !saving && !released) {
        // Only once: afterwards another process may have its turn.
        released = true;
        Claim.release(bound, active, token);
      }
    }
  }
}
