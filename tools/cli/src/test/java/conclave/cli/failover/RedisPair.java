package conclave.cli.failover;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.failover.ClusterStatus;
import conclave.failover.ConfigFile;
import conclave.failover.ElectorState;
import conclave.failover.FailoverConfig;
import conclave.failover.NodeStatus;
import conclave.failover.ServiceState;
import conclave.harness.ChildEnsemble;
import conclave.harness.ChildProcess;
import conclave.harness.ChildServer;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Jvm;
import conclave.harness.Signals;
import conclave.testkit.Relay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Starts the processes of the Redis test and injects faults. */
final class RedisPair implements AutoCloseable {
  private static final int SERVERS = 3;
  private static final int SESSION_MS = 4_000;
  private static final long SUPERVISOR_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final int LOG_LINES = 150;
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(120);

  /** A fault, and whether the other Redis server must be active afterwards. */
  enum Fault {
    KILL_REDIS("kill -9 of the active Redis", true),
    STOP_REDIS("SIGSTOP of the active Redis", true),
    KILL_CONTROLLER("kill -9 of the active's controller", true),
    STOP_CONTROLLER("SIGSTOP of the active's controller", true),
    CUT_NETWORK("network of the active cut", true),
    GRACEFUL("conclave failover --to", true),
    KILL_LEADER("kill -9 of the ensemble's leader", false),
    STOP_LEADER("SIGSTOP of the ensemble's leader", false);

    private final String text;
    private final boolean failsOver;

    Fault(String text, boolean failsOver) {
      this.text = text;
      this.failsOver = failsOver;
    }
  }

  /** One of the two nodes, with its Redis server and its controller. */
  private static final class Side {
    private final String name;
    private final int redisPort;
    private final int controlPort;
    private ChildProcess redis;
    private ChildProcess controller;

    /** Whether the supervisor must leave the controller stopped. */
    private volatile boolean controllerHeld;

    /** This node's relays to the other node and the ensemble, each with the port behind it. */
    private final Map<Relay, Integer> network = new HashMap<>();

    private Path config;

    private Side(String name, int redisPort, int controlPort) {
      this.name = name;
      this.redisPort = redisPort;
      this.controlPort = controlPort;
    }
  }

  private final Path directory;
  private Path hook;
  private final Thread supervisor = new Thread(this::supervise, "supervisor");
  private volatile boolean over;
  private ChildEnsemble<ChildServer> ensemble;
  private final List<Side> sides = new ArrayList<>();
  private final List<Relay> stalled = new ArrayList<>();
  private final List<TokenWriter> writers = new ArrayList<>();
  private final Writes writes = new Writes();
  private final AtomicLong tokens = new AtomicLong();
  private String lastFault = "the start";
  private final Map<Fault, List<Long>> times = new EnumMap<>(Fault.class);

  RedisPair(Path directory) {
    this.directory = directory;
  }

  Writes writes() {
    return writes;
  }

  // --- start

  void start() throws Exception {
    startEnsemble();
    hook = hook();
    sides.add(new Side("redis1", FreePorts.next(), FreePorts.next()));
    sides.add(new Side("redis2", FreePorts.next(), FreePorts.next()));
    for (Side side : sides) {
      side.redis = startProcess(side.name, redisCommand(side));
      writePid(side.redis, pidFile(side));
    }
    for (Side side : sides) {
      writeConfig(side, other(side));
      List<String> command = conclave("failover", "--node", side.name, side.config.toString());
      // In its own process group, as under a supervisor.
      command.add(0, "setsid");
      side.controller = startProcess("controller-" + side.name, command);
      writePid(side.controller, controllerPidFile(side));
      writers.add(new TokenWriter(side.name, side.redisPort, tokens, writes));
    }
    supervisor.setDaemon(true);
    supervisor.start();
    await("one is active, the other follows", this::isSettled);
  }

  private void startEnsemble() throws Exception {
    ensemble = ChildEnsemble.in(directory, SERVERS);
    List<String> settings =
        List.of(
            "clientPortAddress=127.0.0.1",
            "tickTime=400",
            "initLimit=20",
            "syncLimit=4",
            "admin.enableServer=false",
            "4lw.commands.whitelist=*");
    for (int id : ensemble.ids()) {
      ensemble.start(id, Command.of(conclave("server")), settings);
    }
    ensemble.leader();
  }

  private Path hook() throws IOException {
    // Use the hook of the documentation, so that this test covers it.
    Path source =
        Path.of("../..", "docs", "operate", "failover", "redis", "redis-hook").toAbsolutePath();
    String text = Files.readString(source.normalize());
    String step = "    redis REPLICAOF NO ONE || exit 1\n";
    assertThat(text).contains(step);
    // Add a way to freeze the hook right before it makes Redis active.
    String freeze = "    if rm \"$0-freezes-$CONCLAVE_NODE\" 2>/dev/null; then kill -STOP $$; fi\n";
    Path hook =
        Files.writeString(directory.resolve("redis-hook"), text.replace(step, freeze + step));
    assertThat(hook.toFile().setExecutable(true)).isTrue();
    return hook;
  }

  private List<String> redisCommand(Side side) {
    return List.of(
        "redis-server",
        "--port",
        Integer.toString(side.redisPort),
        "--bind",
        "127.0.0.1",
        "--save",
        "",
        "--appendonly",
        "no",
        "--dir",
        directory.toString(),
        "--dbfilename",
        side.name + ".rdb",
        "--repl-diskless-sync-delay",
        "0",
        // Start as a standby of an unreachable server.
        "--replicaof",
        "127.0.0.1 1");
  }

  /** Restarts processes that have ended. A Redis server starts as a standby. */
  private void supervise() {
    while (!over) {
      LockSupport.parkNanos(SUPERVISOR_NANOS);
      for (Side side : sides) {
        try {
          if (!over && !side.redis.alive()) {
            LockSupport.parkNanos(SUPERVISOR_NANOS);
            side.redis.startAgain();
            writePid(side.redis, pidFile(side));
          }
          if (!over && !side.controllerHeld && !side.controller.alive()) {
            side.controller.startAgain();
            writePid(side.controller, controllerPidFile(side));
          }
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }

  private static List<String> conclave(String... arguments) {
    List<String> command = Jvm.conclave("-Xmx256m");
    command.addAll(List.of(arguments));
    return command;
  }

  private ChildProcess startProcess(String name, List<String> command) throws IOException {
    return Command.of(command).start(directory.resolve(name + ".log"));
  }

  private static void writePid(ChildProcess process, Path file) throws IOException {
    Files.writeString(file, process.pid() + "\n");
  }

  private Path pidFile(Side side) {
    return directory.resolve(side.name + ".pid");
  }

  private Path controllerPidFile(Side side) {
    return directory.resolve("controller-" + side.name + ".pid");
  }

  /**
   * Writes the configuration. Each node has its own relays to the other processes, so that its
   * network can be cut as if it were a separate machine.
   */
  private void writeConfig(Side side, Side other) throws IOException {
    List<String> servers = new ArrayList<>();
    for (ChildServer server : ensemble.servers()) {
      servers.add("127.0.0.1:" + through(side, server.port()));
    }
    String text =
        """
        ensemble: %s
        parent: /failover/redis
        node: %s
        session: {timeout: %dms}
        nodes:
          %s:
            address: 127.0.0.1:%d
            controller: 127.0.0.1:%d
          %s:
            address: 127.0.0.1:%d
            controller: 127.0.0.1:%d
            vars: {redis: "%s", controller: "%s"}
        health: {command: ["%s"], interval: 500ms, timeout: 1s, unhealthy: 2, reportsRole: true}
        hooks:
          becomeActive: {command: ["%s"], timeout: 5s}
          becomeStandby: {command: ["%s"], timeout: 2s}
          follow: {command: ["%s"], timeout: 2s}
        fencing:
          - graceful: {timeout: 1s}
          - shell:
              command: |
                redis=$(cat "$CONCLAVE_TARGET_VAR_REDIS") || exit 1
                controller=$(cat "$CONCLAVE_TARGET_VAR_CONTROLLER") || exit 1
                # Also kill the controller's hooks: one may be about to make Redis active.
                kill -9 "-$controller" "$redis"
                # A process that was killed may be a zombie for a while: what counts is that it
                # does nothing any more.
                for i in 1 2 3 4 5 6 7 8 9 10; do
                  left=
                  for pid in "$redis" "$controller"; do
                    state=$(sed -n 's/^State:\\t\\(.\\).*/\\1/p' "/proc/$pid/status" 2>/dev/null)
                    case ${state:-gone} in Z | X | gone) ;; *) left=$pid ;; esac
                  done
                  [ -n "$left" ] || exit 0
                  sleep 0.05
                done
                exit 1
              timeout: 5s
        election: {cooldown: 1s}
        """
            .formatted(
                String.join(",", servers),
                side.name,
                SESSION_MS,
                side.name,
                side.redisPort,
                side.controlPort,
                other.name,
                through(side, other.redisPort),
                through(side, other.controlPort),
                pidFile(other),
                controllerPidFile(other),
                hook,
                hook,
                hook,
                hook);
    side.config = Files.writeString(directory.resolve(side.name + ".yaml"), text);
  }

  private static int through(Side side, int port) {
    Relay relay = Relay.to(() -> port);
    side.network.put(relay, port);
    return Integer.parseInt(relay.connectString().split(":")[1]);
  }

  // --- faults

  /** Causes the fault, waits for the failover, repairs all processes, and returns the times. */
  String suffer(Fault fault) throws Exception {
    Side active = active();
    Side standby = other(active);
    Writes.Accepted before = writes.last();
    int leader = ensemble.leader();
    long atNanos = System.nanoTime();
    lastFault = fault.text + ", " + active.name + ", at " + Instant.now();
    switch (fault) {
      case KILL_REDIS -> active.redis.kill();
      case STOP_REDIS -> active.redis.pause();
      case KILL_CONTROLLER -> {
        active.controllerHeld = true;
        // The whole process group, with its hooks.
        Signals.send("KILL", -active.controller.pid());
        active.controller.awaitEnd();
      }
      case STOP_CONTROLLER -> active.controller.pause();
      case CUT_NETWORK -> cut(active);
      case GRACEFUL -> graceful(active, standby);
      case KILL_LEADER -> ensemble.server(leader).kill();
      case STOP_LEADER -> ensemble.server(leader).pause();
    }
    String told;
    if (fault.failsOver) {
      Writes.Accepted first =
          await(
              "another server accepts writes after " + fault,
              () -> writes.firstOfAnother(before.reign(), atNanos));
      if (!first.server().equals(standby.name)) {
        throw new AssertionError(
            "%s should be active after %s, not %s\n%s"
                .formatted(standby.name, lastFault, first.server(), state()));
      }
      long ms = TimeUnit.NANOSECONDS.toMillis(first.endedNanos() - lastBefore(first));
      times.computeIfAbsent(fault, key -> new ArrayList<>()).add(ms);
      told = "%-36s %s is active, no writes for %5d ms".formatted(fault.text, first.server(), ms);
    } else {
      await(
          "the ensemble has another leader",
          () -> ensemble.findLeader().filter(id -> id != leader).isPresent());
      awaitSessions();
      long ms = TimeUnit.NANOSECONDS.toMillis(longestPause(atNanos));
      times.computeIfAbsent(fault, key -> new ArrayList<>()).add(ms);
      told = "%-36s %s is active, no writes for %5d ms".formatted(fault.text, active().name, ms);
    }
    mend(fault, active, leader);
    return told;
  }

  /**
   * Freezes the standby's {@code becomeActive} hook, and resumes it after the node was fenced. Its
   * Redis server has restarted meanwhile, and must remain a standby.
   */
  String freezeHook() throws Exception {
    Side active = active();
    Side standby = other(active);
    lastFault = "a frozen hook, " + standby.name + ", at " + Instant.now();
    Path mark = Files.writeString(Path.of(hook + "-freezes-" + standby.name), "");
    ChildProcess command =
        startProcess(
            "frozen", conclave("failover", "--to", standby.name, standby.config.toString()));
    await("the hook is frozen", () -> !Files.exists(mark));
    List<ProcessHandle> hooks =
        ProcessHandle.of(standby.controller.pid()).orElseThrow().descendants().toList();
    standby.controller.pause();
    long atNanos = System.nanoTime();
    Writes.Accepted before = writes.last();
    await(
        active.name + " takes writes again",
        () -> writes.last().endedNanos() > atNanos && !writes.last().equals(before));
    for (ProcessHandle process : hooks) {
      Signals.sendIfAlive("CONT", process.pid());
    }
    await("the command has ended", () -> !command.alive());
    await("one is active, the other follows", this::isSettled);
    assertThat(active()).isSameAs(active);
    return "%-36s %s is active".formatted("a hook frozen in becomeActive", active.name);
  }

  private void graceful(Side from, Side to) throws Exception {
    ChildProcess command =
        startProcess("graceful", conclave("failover", "--to", to.name, to.config.toString()));
    await("the command has ended", () -> !command.alive());
    assertThat(command.log()).contains(to.name + " is active.");
    assertThat(from.redis.alive()).as("no node was fenced").isTrue();
  }

  /** Cuts all connections between this side and the others. */
  private void cut(Side side) {
    Set<Integer> ports = Set.of(side.redisPort, side.controlPort);
    stalled.addAll(side.network.keySet());
    other(side).network.entrySet().stream()
        .filter(relay -> ports.contains(relay.getValue()))
        .forEach(relay -> stalled.add(relay.getKey()));
    stalled.forEach(Relay::stall);
  }

  /** Ends the partition. Its connections are closed, and the data that they held is lost. */
  private void reconnect() {
    stalled.forEach(Relay::refuse);
    stalled.forEach(Relay::open);
    stalled.clear();
  }

  private void mend(Fault fault, Side side, int leader) throws Exception {
    switch (fault) {
      case STOP_REDIS -> side.redis.resume();
      case KILL_CONTROLLER -> side.controllerHeld = false;
      case STOP_CONTROLLER -> side.controller.resume();
      case CUT_NETWORK -> reconnect();
      case KILL_LEADER -> ensemble.server(leader).startAgain();
      case STOP_LEADER -> ensemble.server(leader).resume();
      case KILL_REDIS, GRACEFUL -> {}
    }
    await("all three servers serve", this::allServe);
    await("one is active, the other follows", this::isSettled);
  }

  private Side other(Side side) {
    return sides.get(0) == side ? sides.get(1) : sides.get(0);
  }

  private Side active() {
    Writes.Accepted last = writes.last();
    return sides.get(0).name.equals(last.server()) ? sides.get(0) : sides.get(1);
  }

  /** Whether one server is active and the other one has replicated its data. */
  private boolean isSettled() throws Exception {
    NodeStatus active = null;
    int standbys = 0;
    for (Side side : sides) {
      NodeStatus status = status(side);
      if (status == null) {
        return false;
      }
      if (status.elector() == ElectorState.ACTIVE) {
        active = status;
      } else if (status.elector() == ElectorState.STANDBY
          && status.service() == ServiceState.STANDBY) {
        standbys++;
      }
    }
    Writes.Accepted last = writes.last();
    return active != null
        && standbys == 1
        && last != null
        && last.server().equals(active.node())
        && isSafe(last);
  }

  /**
   * Whether a recent write before {@code last}, in the same reign, has reached the standby. {@code
   * last} alone doesn't prove it: when the first replica connects, Redis changes its replication
   * id, possibly during a write.
   */
  private boolean isSafe(Writes.Accepted last) {
    long sinceNanos = System.nanoTime() - TimeUnit.SECONDS.toNanos(1);
    return writes.all().stream()
        .anyMatch(write ->
            write.safe()
                && write.token() < last.token()
                && write.reign().equals(last.reign())
                && write.beganNanos() > sinceNanos);
  }

  private static NodeStatus status(Side side) throws Exception {
    FailoverConfig config = ConfigFile.load(side.config, null);
    return ClusterStatus.ask(config).rows().stream()
        .filter(row -> row.node().name().equals(side.name))
        .findFirst()
        .orElseThrow()
        .status();
  }

  /** Waits until both controllers are connected to the ensemble again. */
  private void awaitSessions() throws Exception {
    await("the controllers are connected again", this::isSettled);
  }

  /** Returns the time of the last accepted write before this one. */
  private long lastBefore(Writes.Accepted first) {
    return writes.all().stream()
        .filter(write -> write.endedNanos() < first.endedNanos())
        .mapToLong(Writes.Accepted::endedNanos)
        .max()
        .orElseThrow();
  }

  private long longestPause(long sinceNanos) {
    long longest = 0;
    long last = sinceNanos;
    for (Writes.Accepted write : writes.all()) {
      if (write.endedNanos() > sinceNanos) {
        longest = Math.max(longest, write.endedNanos() - last);
        last = write.endedNanos();
      }
    }
    return longest;
  }

  // --- the ensemble

  private boolean allServe() {
    return ensemble.servers().stream().allMatch(ChildServer::isServing);
  }

  // --- results

  /** Checks that all writes that were confirmed as replicated still exist, in order. */
  void checkReplicatedWrites() throws Exception {
    for (TokenWriter writer : writers) {
      writer.close();
    }
    List<Long> found = TokenWriter.readBack(active().redisPort);
    assertThat(found).isSorted().doesNotHaveDuplicates();
    Set<Long> there = new HashSet<>(found);
    List<Long> lost =
        writes.all().stream()
            .filter(Writes.Accepted::safe)
            .map(Writes.Accepted::token)
            .filter(token -> !there.contains(token))
            .toList();
    assertThat(lost).as("lost tokens that both servers had stored").isEmpty();
    assertThat(writes.overlaps()).isEmpty();
  }

  String summary() {
    StringBuilder text = new StringBuilder();
    text.append(
        "\n%-36s %7s %7s %7s\n".formatted("time without an active server", "min", "median", "max"));
    times.forEach((fault, list) -> {
      List<Long> sorted = list.stream().sorted().toList();
      text.append(
          "%-36s %7d %7d %7d ms\n"
              .formatted(
                  fault.text,
                  sorted.get(0),
                  sorted.get(sorted.size() / 2),
                  sorted.get(sorted.size() - 1)));
    });
    long safe = writes.all().stream().filter(Writes.Accepted::safe).count();
    return text.append(
            "%d writes were accepted, %d of them on both servers. All of these were read back, and two servers were never active at once."
                .formatted(writes.all().size(), safe))
        .toString();
  }

  private <T> T await(String what, Callable<T> condition) throws Exception {
    long deadline = System.nanoTime() + LIMIT_NANOS;
    while (true) {
      T found = condition.call();
      if (found != null && !Boolean.FALSE.equals(found)) {
        return found;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError(
            "not within two minutes, at %s, after %s: %s\n%s"
                .formatted(Instant.now(), lastFault, what, state()));
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  /** Returns the reported roles and the last log lines of all processes. */
  private String state() throws Exception {
    StringBuilder text = new StringBuilder("last write: " + writes.last() + "\n");
    List<ChildProcess> children = new ArrayList<>();
    for (Side side : sides) {
      if (side.config != null) {
        text.append(side.name).append(": ").append(status(side)).append('\n');
      }
      children.add(side.controller);
      children.add(side.redis);
    }
    children.addAll(ensemble.servers());
    for (ChildProcess child : children) {
      if (child != null) {
        text.append(child.tail(LOG_LINES));
      }
    }
    return text.toString();
  }

  @Override
  public void close() throws Exception {
    over = true;
    supervisor.join();
    for (TokenWriter writer : writers) {
      writer.close();
    }
    for (Side side : sides) {
      if (side.controller != null) {
        side.controller.close();
      }
      side.redis.close();
      side.network.keySet().forEach(Relay::close);
    }
    if (ensemble != null) {
      ensemble.close();
    }
  }
}
