package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.Cache;
import conclave.client.ConclaveClient;
import conclave.client.FaultyServerSimulation;
import conclave.client.FaultyServerSimulation.Behaviour;
import conclave.client.FaultyServerSimulation.Response;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.Stat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Neither the client nor the recipes flood a server that refuses their requests. */
class RefusedRequestsTest {
  private static final Duration LONG = Duration.ofMinutes(10);

  /**
   * The limit for {@link #LONG}. A recipe that continues until it is closed finally tries again
   * every ten seconds, with a few requests each time.
   */
  private static final int MOST_REQUESTS = 700;

  /**
   * The client reconnects after half a second to a second, and sends a handshake and two requests.
   */
  private static final int MOST_REQUESTS_WITHOUT_ANSWER = 2_500;

  /** Errors that a server repeats until an operator or another client changes something. */
  private static final Set<ErrorCode> FINAL =
      EnumSet.of(
          ErrorCode.NO_NODE, ErrorCode.NO_AUTH, ErrorCode.QUOTA_EXCEEDED, ErrorCode.INVALID_ACL);

  private static final Set<ErrorCode> OTHERS =
      EnumSet.of(
          ErrorCode.THROTTLED_OP,
          ErrorCode.NODE_EXISTS,
          ErrorCode.NOT_EMPTY,
          ErrorCode.BAD_VERSION);

  private static final byte[] DATA = {1};

  /** Calls that must complete whatever the server answers. */
  private static Map<String, Function<ConclaveClient, CompletableFuture<?>>> calls() {
    Map<String, Function<ConclaveClient, CompletableFuture<?>>> calls = new LinkedHashMap<>();
    calls.put("ensurePath", client -> client.ensurePath("/a/b/c"));
    calls.put("ensureContainer", client -> client.ensureContainer("/a/b"));
    calls.put("deleteSurely", client -> client.deleteSurely("/a"));
    calls.put("deleteSurely czxid", client -> client.deleteSurely("/a", 7));
    calls.put("deleteTree", client -> client.deleteTree("/a"));
    calls.put(
        "createGuarded",
        client -> client.createGuarded("/a/b", DATA, CreateMode.PERSISTENT, Acl.OPEN));
    calls.put("Cache", client -> client.cache("/a", Cache.Depth.TREE).start());
    calls.putAll(RecipeFamily.all(RecipeFamily::calls));
    return calls;
  }

  /** Watches and recipes that continue until they are closed. */
  private static Map<String, Function<ConclaveClient, Object>> standing() {
    Map<String, Function<ConclaveClient, Object>> standing = new LinkedHashMap<>();
    standing.put("watch", client -> client.watch("/a").forEach(node -> {}, failure -> {}));
    standing.put(
        "watchChildren", client -> client.watchChildren("/a").forEach(node -> {}, failure -> {}));
    standing.putAll(RecipeFamily.all(RecipeFamily::standing));
    return standing;
  }

  private static boolean isWithoutAnswer(Behaviour behaviour) {
    return behaviour == Behaviour.SILENT
        || behaviour == Behaviour.CLOSE_CONNECTION
        || behaviour == Behaviour.EXPIRE_SESSIONS;
  }

  private static Set<ErrorCode> errors(Behaviour behaviour) {
    if (isWithoutAnswer(behaviour)) {
      return EnumSet.of(ErrorCode.OK);
    }
    if (behaviour != Behaviour.REFUSE_ALL) {
      return EnumSet.of(ErrorCode.NO_NODE, ErrorCode.NODE_EXISTS, ErrorCode.THROTTLED_OP);
    }
    Set<ErrorCode> all = EnumSet.copyOf(FINAL);
    all.addAll(OTHERS);
    return all;
  }

  @ParameterizedTest
  @EnumSource(Behaviour.class)
  @Tag("full")
  void refusedRequestsAreRepeatedRarelyAndFinalRefusalsEndCalls(Behaviour behaviour) {
    List<String> wrong = new ArrayList<>();
    int most = isWithoutAnswer(behaviour) ? MOST_REQUESTS_WITHOUT_ANSWER : MOST_REQUESTS;
    for (ErrorCode error : errors(behaviour)) {
      calls()
          .forEach((name, call) -> {
            FaultyServerSimulation simulation = new FaultyServerSimulation(behaviour, error);
            CompletableFuture<?> result = call.apply(simulation.connect());
            simulation.pass(LONG);
            check(name + " " + error, simulation, most, wrong);
            if (behaviour == Behaviour.REFUSE_ALL && FINAL.contains(error) && !result.isDone()) {
              wrong.add(name + " " + error + " doesn't complete");
            }
          });
      standing()
          .forEach((name, start) -> {
            FaultyServerSimulation simulation = new FaultyServerSimulation(behaviour, error);
            assertThat(start.apply(simulation.connect())).as(name).isNotNull();
            simulation.pass(LONG);
            check(name + " " + error, simulation, most, wrong);
          });
    }
    assertThat(String.join("\n", wrong)).isEmpty();
  }

  /** Otherwise all members of a group would seem to leave when the server is overloaded. */
  @Test
  void cacheIsNotLoadedWhileTheServerRefusesReads() {
    FaultyServerSimulation simulation =
        new FaultyServerSimulation(Behaviour.REFUSE_ALL, ErrorCode.THROTTLED_OP);
    CompletableFuture<Cache> loaded =
        simulation.connect().cache("/a", Cache.Depth.CHILDREN).start();
    simulation.pass(LONG);
    assertThat(loaded).isNotDone();
  }

  /** Each attempt breaks three connections, which delays all other requests. */
  @Test
  void cacheRarelyRepeatsAReadThatBreaksTheConnectionUntilTheZnodeChanges() {
    AtomicLong change = new AtomicLong(5);
    AtomicInteger reads = new AtomicInteger();
    FaultyServerSimulation simulation =
        new FaultyServerSimulation((op, path) -> {
          boolean isBad = path.equals("/a/bad");
          Stat stat = new Stat(5, isBad ? change.get() : 5, 0, 0, 0, 0, 0, 0, 0, 0, 5);
          return switch (op) {
            case EXISTS -> Response.of(new Reply.OfStat(stat));
            case GET_DATA -> {
              boolean fails = isBad && change.get() == 5;
              reads.addAndGet(fails ? 1 : 0);
              yield fails ? null : Response.of(new Reply.OfData(DATA, stat));
            }
            case GET_CHILDREN2 ->
                Response.of(new Reply.OfNamesAndStat(List.of("bad", "good"), stat));
            default -> Response.done(op);
          };
        });
    Cache cache = simulation.connect().cache("/a", Cache.Depth.CHILDREN);
    CompletableFuture<Cache> loaded = cache.start();
    simulation.pass(Duration.ofSeconds(50));
    assertThat(loaded).isCompleted();
    assertThat(cache.children("/a")).containsExactly("good");
    assertThat(reads).hasValue(6);
    simulation.pass(Duration.ofMinutes(10));
    assertThat(reads).hasValueLessThan(6 + 3 * 11);
    change.set(6);
    simulation.notify(EventType.NODE_DATA_CHANGED, "/a/bad");
    simulation.pass(Duration.ofSeconds(1));
    assertThat(cache.children("/a")).containsExactly("bad", "good");
  }

  /** Otherwise the connection would be broken most of the time. */
  @Test
  void streamPausesBeforeRepeatingAReadThatBreaksTheConnection() {
    AtomicInteger reads = new AtomicInteger();
    FaultyServerSimulation simulation =
        new FaultyServerSimulation((op, path) -> {
          reads.addAndGet(op == OpCode.GET_DATA ? 1 : 0);
          return op == OpCode.GET_DATA ? null : Response.done(op);
        });
    assertThat(simulation.connect().watch("/a").forEach(node -> {})).isNotNull();
    simulation.pass(Duration.ofMinutes(10));
    // The stream sends the read three times, then pauses for up to ten seconds.
    assertThat(reads).hasValueBetween(60, 300);
  }

  /** Other clients keep creating children. */
  @Test
  void deleteTreeEndsAtItsTimeLimit() {
    FaultyServerSimulation simulation =
        new FaultyServerSimulation((op, path) ->
            switch (op) {
              case DELETE ->
                  path.equals("/a")
                      ? Response.refused(ErrorCode.NOT_EMPTY)
                      : Response.of(Reply.NOTHING);
              case GET_CHILDREN2 ->
                  Response.of(
                      new Reply.OfNamesAndStat(
                          List.of("b"), new Stat(5, 5, 0, 0, 0, 0, 0, 0, 0, 0, 5)));
              default -> Response.done(op);
            });
    CompletableFuture<Void> deleted =
        simulation.connect().within(Duration.ofSeconds(2)).deleteTree("/a");
    simulation.pass(Duration.ofSeconds(1));
    assertThat(deleted).isNotDone();
    simulation.pass(Duration.ofMillis(1_100));
    assertThat(deleted).isCompletedExceptionally();
  }

  @ParameterizedTest
  @EnumSource(names = {"QUOTA_EXCEEDED", "NO_AUTH"})
  void namedSubscriptionIsRetriedAfterARefusal(ErrorCode error) {
    FaultyServerSimulation simulation = new FaultyServerSimulation(Behaviour.REFUSE_ALL, error);
    CompletableFuture<?> subscribed =
        new PublishSubscribe(simulation.connect(), "/a")
            .subscribe(
                "me",
                PublishSubscribe.From.EARLIEST,
                message -> CompletableFuture.completedFuture(null));
    simulation.pass(Duration.ofMinutes(1));
    Map<OpCode, Integer> before = simulation.requests();
    simulation.pass(Duration.ofMinutes(1));
    assertThat(subscribed).isNotDone();
    assertThat(simulation.requests()).isNotEqualTo(before);
  }

  @Test
  void closingTheClientEndsACallThatPausesBetweenAttempts() {
    FaultyServerSimulation simulation =
        new FaultyServerSimulation(Behaviour.REFUSE_ALL, ErrorCode.THROTTLED_OP);
    ConclaveClient client = simulation.connect();
    CompletableFuture<Void> deleted = client.deleteSurely("/a");
    simulation.pass(Duration.ofMinutes(1));
    client.closeAsync();
    simulation.pass(Duration.ofSeconds(1));
    assertThat(deleted).isCompletedExceptionally();
  }

  private static void check(
      String what, FaultyServerSimulation simulation, int most, List<String> wrong) {
    int all = simulation.requests().values().stream().mapToInt(Integer::intValue).sum();
    if (all > most) {
      wrong.add(what + ": " + all + " requests in " + LONG + ", " + simulation.requests());
    }
  }
}
