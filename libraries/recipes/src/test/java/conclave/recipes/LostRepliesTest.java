package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import conclave.client.ConclaveClient;
import conclave.client.FaultyServerSimulation;
import conclave.client.FaultyServerSimulation.Response;
import conclave.client.Registration;
import conclave.client.TransactionOutcome;
import conclave.client.UserCode;
import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.Stat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Orders of replies and events that are rare with a real server. The time is simulated. */
class LostRepliesTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private static Stat stat(long czxid) {
    return new Stat(czxid, czxid, 0, 0, 0, 0, 0, 0, 0, 0, czxid);
  }

  private static Response stated(long czxid) {
    return Response.of(new Reply.OfStat(stat(czxid)));
  }

  /**
   * An overloaded server refuses to create the {@code ready} znode. Before this member tries again,
   * another member creates the znode and the round begins. If this member created it later, a
   * member of the next round would pass alone.
   */
  @Test
  void memberThatHasPassedCreatesNoReadyZnode() {
    AtomicBoolean made = new AtomicBoolean();
    AtomicInteger marks = new AtomicInteger();
    FaultyServerSimulation simulation =
        new FaultyServerSimulation((op, path) -> {
          boolean isMark = path.equals("/a/ready");
          return switch (op) {
            case CREATE2, MULTI -> {
              if (isMark || op == OpCode.MULTI) {
                marks.incrementAndGet();
                yield Response.refused(ErrorCode.THROTTLED_OP);
              }
              yield Response.of(new Reply.OfPathAndStat(path, stat(5)));
            }
            case EXISTS -> isMark && !made.get() ? Response.refused(ErrorCode.NO_NODE) : stated(9);
            case GET_DATA -> Response.of(new Reply.OfData(new byte[0], stat(5)));
            case GET_CHILDREN2 ->
                Response.of(new Reply.OfNamesAndStat(List.of("one", "two"), stat(1)));
            default -> Response.done(op);
          };
        });
    CompletableFuture<Void> entered = new DoubleBarrier(simulation.connect(), "/a", 2).enter();
    // After this time, the pauses between the attempts are several seconds long.
    simulation.pass(MINUTE);
    int before = marks.get();
    assertThat(before).isPositive();
    made.set(true);
    simulation.notify(EventType.NODE_CREATED, "/a/ready");
    simulation.pass(Duration.ofMillis(10));
    assertThat(entered).isCompleted();
    simulation.pass(MINUTE);
    assertThat(marks).hasValue(before);
  }

  /** The session is lost before the reply arrives, and the next server lags behind. */
  @Test
  void removalSparesANewBarrierThatALaggingServerDoesNotShowYet() {
    AtomicInteger deletions = new AtomicInteger();
    AtomicBoolean lags = new AtomicBoolean();
    FaultyServerSimulation simulation =
        new FaultyServerSimulation((op, path) ->
            switch (op) {
              case DELETE -> {
                lags.set(true);
                yield deletions.incrementAndGet() == 1 ? null : Response.of(Reply.NOTHING);
              }
              case SYNC -> {
                lags.set(false);
                yield Response.done(op);
              }
              default -> stated(deletions.get() == 0 || lags.get() ? 1 : 9);
            });
    CompletableFuture<Void> removed = new Barrier(simulation.connect(), "/a").remove();
    simulation.pass(MINUTE);
    assertThat(removed).isCompleted();
    assertThat(deletions).hasValue(1);
  }

  /**
   * A consumer that often loses the race for an item skips some items, but peek() must not skip
   * any.
   */
  @Test
  void peekReturnsTheFirstItemAfterManyLostRaces() {
    List<String> names = IntStream.range(0, 60).mapToObj("qn-%010d"::formatted).toList();
    FaultyServerSimulation simulation =
        new FaultyServerSimulation((op, path) ->
            switch (op) {
              case GET_CHILDREN, GET_CHILDREN2 ->
                  Response.of(
                      op == OpCode.GET_CHILDREN
                          ? new Reply.OfNames(names)
                          : new Reply.OfNamesAndStat(names, stat(1)));
              case GET_DATA ->
                  path.compareTo("/a/qn-0000000010") < 0
                      ? Response.refused(ErrorCode.NO_NODE)
                      : Response.of(new Reply.OfData(path.getBytes(UTF_8), stat(1)));
              default -> Response.done(op);
            });
    Queue queue = new Queue(simulation.connect(), "/a");
    for (int i = 0; i < 10; i++) {
      CompletableFuture<Optional<byte[]>> first = queue.peek();
      simulation.pass(Duration.ofSeconds(1));
      assertThat(first).isCompleted();
      assertThat(first.join().map(CutTest::text)).hasValue("/a/qn-0000000010");
    }
  }

  /** A second deletion could delete the active znode of another process. */
  @Test
  void subscriptionClosedWhileStartingDeletesItsActiveZnodeOnce() {
    AtomicInteger deletions = new AtomicInteger();
    AtomicBoolean reading = new AtomicBoolean();
    FaultyServerSimulation simulation =
        new FaultyServerSimulation((op, path) ->
            switch (op) {
              case CREATE2 -> Response.of(new Reply.OfPathAndStat(path, stat(5)));
              case EXISTS -> stated(5);
              case SYNC -> {
                reading.set(true);
                yield Response.done(op);
              }
              case GET_DATA -> Response.of(new Reply.OfData(new byte[] {'0'}, stat(5)));
              case DELETE -> {
                deletions.incrementAndGet();
                yield Response.of(Reply.NOTHING);
              }
              default -> Response.done(op);
            });
    CompletableFuture<Registration> subscribed =
        new PublishSubscribe(simulation.connect(), "/a")
            .subscribe(
                "me",
                PublishSubscribe.From.EARLIEST,
                message -> CompletableFuture.completedFuture(null));
    while (!reading.get()) {
      simulation.pass(Duration.ofNanos(100_000));
    }
    subscribed.join().close();
    simulation.pass(MINUTE);
    assertThat(deletions).hasValue(1);
  }

  /** After a long outage, another client may have deleted the journal as abandoned. */
  @Test
  void changeIsNotRepeatedWhenItsJournalMayHaveBeenDeleted() {
    AtomicInteger transactions = new AtomicInteger();
    AtomicBoolean isDown = new AtomicBoolean(true);
    FaultyServerSimulation simulation =
        new FaultyServerSimulation((op, path) ->
            switch (op) {
              case MULTI -> {
                transactions.incrementAndGet();
                yield null;
              }
              case GET_DATA -> Response.refused(ErrorCode.NO_NODE);
              case CREATE2 -> Response.of(new Reply.OfPathAndStat(path, stat(5)));
              default -> isDown.get() ? null : Response.done(op);
            });
    CompletableFuture<TransactionOutcome> change =
        new Journal(simulation.connect(), "/a", Duration.ofMinutes(10))
            .make(transaction -> transaction.delete("/a", 0));
    simulation.pass(Duration.ofMinutes(6));
    isDown.set(false);
    simulation.pass(MINUTE);
    assertThat(change).isCompletedExceptionally();
    assertThat(transactions).hasValue(1);
  }

  /** The participants may have carried out the proposal, and its znodes may be deleted. */
  @Test
  void proposalIsNotCreatedAgainAfterALongOutage() {
    FaultyServerSimulation simulation = new FaultyServerSimulation((op, path) -> null);
    CompletableFuture<TwoPhaseCommit.Decision> decision =
        new TwoPhaseCommit(simulation.connect(), "/a").propose(new byte[0], Set.of("one"), MINUTE);
    simulation.pass(Duration.ofMinutes(20));
    assertThat(decision).isNotDone();
    simulation.pass(Duration.ofMinutes(11));
    assertThat(decision).isCompletedExceptionally();
  }

  @Test
  void limitedCallOfAClosedClientLogsNoError() {
    Logger logger = (Logger) LoggerFactory.getLogger(UserCode.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      FaultyServerSimulation simulation =
          new FaultyServerSimulation((op, path) -> Response.of(Reply.NOTHING));
      ConclaveClient client = simulation.connect();
      client.closeAsync();
      simulation.pass(MINUTE);
      var taken = new Lock(client, "/a").tryAcquire(Duration.ofSeconds(1));
      simulation.pass(MINUTE);
      assertThat(taken).isCompletedExceptionally();
      assertThat(log.list).isEmpty();
    } finally {
      logger.detachAppender(log);
    }
  }
}
