package conclave.testkit;

import conclave.replica.RoleView;
import conclave.replica.Serving;
import conclave.server.ConclaveServer;
import conclave.server.config.Settings;
import conclave.storage.Disk;
import conclave.storage.RealDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * An ensemble within the test's process. Each member has its own threads, files and loopback ports,
 * and can be stopped and restarted. Members have ids from 1; observers come last.
 *
 * <pre>{@code
 * try (TestEnsemble ensemble = TestEnsemble.start(3)) {
 *   ZooKeeper client = new ZooKeeper(ensemble.connectString(), 10_000, null);
 *   ensemble.stopLeader();
 *   ...
 * }
 * }</pre>
 *
 * <p>A busy machine pauses threads and disks for seconds. So that a test sees only the elections
 * that it causes, members tolerate a silent leader for ten seconds. A stopped leader is still
 * replaced at once. A test of a leader that hangs asks for {@link #PACKAGED_TIMING}.
 */
public final class TestEnsemble implements AutoCloseable {
  /** A setting with which a silent leader is replaced as quickly as in production. */
  public static final String PACKAGED_TIMING =
      "leaderTimeoutMs=" + Settings.LEADER_TIMEOUT_MS.byDefault();

  private static final int TICK_MS = 500;
  private static final int TOLERATED_PAUSE_MS = 10_000;

  /** Elections take a fraction of a second, but longer on busy machines. */
  private static final long LONGEST_WAIT_MS = 60_000;

  private static final long POLL_NANOS = 5_000_000;
  private static final int MOST_ATTEMPTS = 5;

  private final Path home;
  private final int participants;
  private final List<String> settings;
  private final LongFunction<Disk> disks;
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final ReservedPorts reserved = new ReservedPorts();
  private final SortedMap<Long, Ports> ports = new TreeMap<>();
  private final SortedMap<Long, ConclaveServer> running = new TreeMap<>();

  private record Ports(int client, int quorum, int election, EtcdEndpoint etcd) {}

  private TestEnsemble(
      Path home, int participants, List<String> settings, LongFunction<Disk> disks) {
    this.home = home;
    this.participants = participants;
    this.settings = settings;
    this.disks = disks;
  }

  /**
   * Starts an ensemble and waits until every member serves clients.
   *
   * @param settings lines of every member's zoo.cfg, in addition to ticks of half a second,
   *     timeouts of ten seconds between members, no limit of connections, no AdminServer, and all
   *     four-letter words
   */
  public static TestEnsemble start(int participants, String... settings) {
    return start(participants, 0, settings);
  }

  /** Starts an ensemble with observers, and waits until every member serves clients. */
  public static TestEnsemble start(int participants, int observers, String... settings) {
    return start(id -> new RealDisk(), participants, observers, settings);
  }

  /** Starts an ensemble with the given disk for each member's id. */
  static TestEnsemble start(
      LongFunction<Disk> disks, int participants, int observers, String... settings) {
    if (participants < 2 || observers < 0) {
      throw new IllegalArgumentException(
          "participants="
              + participants
              + " observers="
              + observers
              + ": use TestServer for a single server");
    }
    TestEnsemble ensemble = null;
    try {
      ensemble =
          new TestEnsemble(
              Files.createTempDirectory("conclave-ensemble"),
              participants,
              List.of(settings),
              disks);
      ensemble.launch(participants + observers);
      ensemble.awaitServing();
      return ensemble;
    } catch (IOException | RuntimeException e) {
      if (ensemble != null) {
        ensemble.abandon();
      }
      throw e instanceof IOException io ? new UncheckedIOException(io) : (RuntimeException) e;
    }
  }

  /** Retries if another process has taken a port meanwhile. */
  private void launch(int size) throws IOException {
    for (int attempt = 1; ; attempt++) {
      choosePorts(size);
      try {
        for (long id : ports.keySet()) {
          launch(id);
        }
        return;
      } catch (BindException e) {
        stopAll();
        if (attempt == MOST_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private void choosePorts(int size) throws BindException {
    for (long id = 1; id <= size; id++) {
      ports.put(
          id,
          new Ports(reserved.next(), reserved.next(), reserved.next(), new EtcdEndpoint(reserved)));
    }
  }

  private void launch(long id) throws IOException {
    Path own = home.resolve(Long.toString(id));
    Path data = own.resolve("data");
    Files.createDirectories(data);
    Files.writeString(data.resolve("myid"), id + "\n");
    List<String> lines = new ArrayList<>();
    lines.add(TestServer.dataDirLine(data));
    lines.add("clientPort=" + ports(id).client());
    lines.add("clientPortAddress=127.0.0.1");
    unlessGiven(lines, "tickTime", Integer.toString(TICK_MS));
    unlessGiven(lines, "initLimit", Integer.toString(TOLERATED_PAUSE_MS / TICK_MS));
    unlessGiven(lines, "syncLimit", Integer.toString(TOLERATED_PAUSE_MS / TICK_MS));
    unlessGiven(lines, "leaderTimeoutMs", Integer.toString(TOLERATED_PAUSE_MS));
    unlessGiven(lines, "maxClientCnxns", "0");
    unlessGiven(lines, "preAllocSize", "64");
    unlessGiven(lines, "4lw.commands.whitelist", "*");
    unlessGiven(lines, "admin.enableServer", "false");
    ports.forEach((sid, at) -> lines.add(line(sid, at)));
    if (id > participants) {
      lines.add("peerType=observer");
    }
    lines.addAll(settings);
    Path file = Files.write(own.resolve("zoo.cfg"), lines);
    running.put(
        id,
        ports(id)
            .etcd()
            .reopen(
                TestServer.start(
                    file, (code, what, cause) -> failures.add(cause), disks.apply(id))));
  }

  private void unlessGiven(List<String> lines, String key, String value) {
    if (settings.stream().noneMatch(line -> line.startsWith(key + "="))) {
      lines.add(key + "=" + value);
    }
  }

  private String line(long id, Ports at) {
    return "server.%s=127.0.0.1:%s:%s:%s"
        .formatted(id, at.quorum(), at.election(), id > participants ? "observer" : "participant");
  }

  private Ports ports(long id) {
    Ports its = ports.get(id);
    if (its == null) {
      throw new IllegalArgumentException("no member " + id + "; members are " + ports.keySet());
    }
    return its;
  }

  // --- state

  /** The {@code host:port} of all members, separated by commas, for clients. */
  public String connectString() {
    return ports.keySet().stream().map(this::connectString).collect(Collectors.joining(","));
  }

  /** One member's {@code host:port}, which stays the same after a restart. */
  public String connectString(long id) {
    return "127.0.0.1:" + ports(id).client();
  }

  /** The {@link #etcdEndpoint} of each member. */
  public List<String> etcdEndpoints() {
    return ports.keySet().stream().map(this::etcdEndpoint).toList();
  }

  /**
   * A member's URL for etcd's clients. The first call opens the port, so the member must run then.
   * The port stays the same after a restart.
   */
  public String etcdEndpoint(long id) {
    return ports(id).etcd().url(() -> server(id));
  }

  /** The ids of all members. */
  public List<Long> members() {
    return List.copyOf(ports.keySet());
  }

  /** The ids of the running members, in ascending order. */
  public List<Long> running() {
    return List.copyOf(running.keySet());
  }

  /** The running members except the leader. */
  public List<Long> followers() {
    long leader = leader();
    return running.keySet().stream().filter(id -> id != leader && id <= participants).toList();
  }

  /** A running member's server. */
  public ConclaveServer server(long id) {
    ConclaveServer server = running.get(id);
    if (server == null) {
      throw new IllegalStateException("member " + id + " is stopped: " + connectString(id));
    }
    return server;
  }

  /** A member's data directory. */
  public Path dataDir(long id) {
    ports(id);
    return home.resolve(Long.toString(id)).resolve("data");
  }

  /** The leader's id; waits until there is one. */
  public long leader() {
    await("there is a leader", () -> currentLeader().isPresent());
    return currentLeader().orElseThrow();
  }

  /** The current leader's id, if there is one that serves clients. */
  public OptionalLong currentLeader() {
    return running.entrySet().stream()
        .filter(member -> {
          RoleView role = member.getValue().role();
          return role.role() == RoleView.Kind.LEADING && role.serving() != Serving.NONE;
        })
        .mapToLong(member -> member.getKey())
        .findFirst();
  }

  /** Waits until every running member serves clients. */
  public void awaitServing() {
    await(
        "every member serves",
        () -> running.values().stream().allMatch(server -> server.role().serving() == Serving.ALL));
  }

  private void await(String what, BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LONGEST_WAIT_MS);
    while (!condition.getAsBoolean()) {
      failIfBroken();
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError(
            "not within " + LONGEST_WAIT_MS + " ms: " + what + "; members are " + roles());
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private SortedMap<Long, RoleView> roles() {
    SortedMap<Long, RoleView> roles = new TreeMap<>();
    running.forEach((id, server) -> roles.put(id, server.role()));
    return Collections.unmodifiableSortedMap(roles);
  }

  // --- actions

  /** Stops a member; its data remains. */
  public void stopMember(long id) {
    ConclaveServer server = server(id);
    running.remove(id);
    server.close();
  }

  /** Waits for a leader, stops it, and returns its id for {@link #startMember}. */
  public long stopLeader() {
    long id = leader();
    stopMember(id);
    return id;
  }

  /**
   * Expires a session, as its timeout would. Returns when its ephemeral znodes are deleted; the
   * client notices the expiry a moment later.
   *
   * @param sessionId as the client reports it
   * @throws IllegalArgumentException if there is no such session, or it is a local one
   */
  public void expireSession(long sessionId) {
    TestServer.requireSession(server(leader()), sessionId);
    await(
        "the session has expired",
        () -> {
          // Repeated, because the leader may change.
          running.values().forEach(server -> server.expireSession(sessionId));
          return running.values().stream().noneMatch(server -> server.hasSession(sessionId));
        });
  }

  /** Restarts a stopped member on its data and ports, without waiting until it serves clients. */
  public void startMember(long id) {
    if (running.containsKey(id)) {
      throw new IllegalStateException("member " + id + " runs");
    }
    try {
      launch(id);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stops all members and deletes their data. Fails if a member had an internal error. */
  @Override
  public void close() {
    abandon();
    failIfBroken();
  }

  private void abandon() {
    stopAll();
    reserved.close();
    TestServer.delete(home);
  }

  private void stopAll() {
    running.values().forEach(ConclaveServer::close);
    running.clear();
  }

  private void failIfBroken() {
    if (!failures.isEmpty()) {
      throw new AssertionError("a member failed", failures.get(0));
    }
  }
}
