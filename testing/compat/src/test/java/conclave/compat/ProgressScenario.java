package conclave.compat;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.Directories;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * One fault of {@link LastingFaultTest}, in namespaces of its own. With the path of etcd as a third
 * argument, it measures etcd during a fault of the leader.
 */
final class ProgressScenario {
  private static final long LONGEST_GAP_MS = 5_000;
  private static final ByteSequence KEY = ByteSequence.from("k", US_ASCII);

  enum Fault {
    LINK_CUT_THEN_VOLUME_FROZEN,
    SUCCESSOR_FREEZES,
    FREEZE_MINUTES_AFTER_PAUSES,
    FOLLOWER_NEEDS_200_MB_ON_A_SLOW_LINK,
    NEW_MEMBER_JOINS_1_GB_OF_KEYS
  }

  private final Fault fault;
  private final Path home;
  private final String etcd;
  private final List<GreyMember> members = new ArrayList<>();
  private final Map<GreyMember, Client> clients = new HashMap<>();

  public static void main(String[] args) {
    String etcd = args.length > 2 ? args[2] : "";
    Namespaces.exitAfter(
        () -> new ProgressScenario(Fault.valueOf(args[0]), Path.of(args[1]), etcd).run());
  }

  private ProgressScenario(Fault fault, Path home, String etcd) throws Exception {
    this.fault = fault;
    this.home = home;
    this.etcd = etcd;
    GreyMember.prepareRouter();
  }

  private void run() throws Exception {
    switch (fault) {
      case LINK_CUT_THEN_VOLUME_FROZEN -> cutLinkThenFreezeVolume();
      case SUCCESSOR_FREEZES -> freezeSuccessor();
      case FREEZE_MINUTES_AFTER_PAUSES -> freezeAfterPauses();
      case FOLLOWER_NEEDS_200_MB_ON_A_SLOW_LINK -> catchUpWithZnodes();
      case NEW_MEMBER_JOINS_1_GB_OF_KEYS -> joinKeys();
    }
  }

  private void cutLinkThenFreezeVolume() throws Exception {
    GreyMember leader = start(GreyMember.Disk.ONE_VOLUME, 256);
    GreyMember cut = without(leader).get(0);
    GreyMember linked = without(leader).get(1);
    cut.dropTo(leader, "");
    leader.dropTo(cut, "");
    // The order of the faults is an input of the scenario.
    Thread.sleep(3_000);
    assertThat(isLeader(leader)).as("a cut link causes no election").isTrue();
    AutoCloseable frozen = leader.freezeVolume();
    try (frozen) {
      assertShortGap(linked);
    }
  }

  /** Slow syncs keep the successor in its handshake until it is frozen. */
  private void freezeSuccessor() throws Exception {
    GreyMember leader = start(GreyMember.Disk.SLOW_SYNCS, 256);
    GreyMember successor = without(leader).get(0);
    GreyMember third = without(leader).get(1);
    Path epochFile = home.resolve("m" + third.id).resolve("data/version-2/acceptedEpoch");
    Callable<Object> term =
        () -> etcd.isEmpty() ? Files.readString(epochFile) : status(third).getRaftTerm();
    Object before = term.call();
    successor.delaySyncs(150);
    long successorId = status(successor).getHeader().getMemberId();
    clients.get(leader).getMaintenanceClient().moveLeader(successorId);
    Await.until("the next epoch", 30_000, () -> !term.call().equals(before));
    successor.pause();
    assertShortGap(third);
  }

  private void freezeAfterPauses() throws Exception {
    start(GreyMember.Disk.ONE_VOLUME, 256);
    for (long pauseMs : List.of(1_600, 3_000, 5_000)) {
      GreyMember leader = awaitLeader();
      leader.pause();
      Thread.sleep(pauseMs);
      leader.resume();
      Thread.sleep(3_000);
    }
    // Three halvings.
    Thread.sleep(etcd.isEmpty() ? 185_000 : 0);
    GreyMember leader = awaitLeader();
    leader.pause();
    assertShortGap(without(leader).get(0));
  }

  private void catchUpWithZnodes() throws Exception {
    GreyMember leader = start(GreyMember.Disk.ONE_VOLUME, 768);
    GreyMember late = without(leader).get(0);
    late.kill();
    RawClient client = RawClient.on(new Socket(leader.host, GreyMember.CLIENT_PORT)).withSession();
    byte[] data = new byte[100_000];
    for (int i = 0; i < 2_000; i++) {
      client.ok(new Request.Create(OpCode.CREATE, "/n" + i, data, Acl.OPEN, 0, 0));
    }
    AtomicInteger next = new AtomicInteger();
    writeEvery(
        33, () -> client.ok(new Request.SetData("/n" + next.getAndIncrement() % 2_000, data, -1)));
    // 6 MB/s without the headers.
    GreyMember.shell(
        "tc qdisc add dev v" + late.id + " root tbf rate 50mbit burst 128kb latency 50ms");
    join(leader, late);
  }

  private void joinKeys() throws Exception {
    GreyMember leader = start(GreyMember.Disk.ONE_VOLUME, 3_072);
    // The first key needs all voters, so this member is new only by its disk.
    GreyMember late = without(leader).get(0);
    late.kill();
    Directories.delete(home.resolve("m" + late.id).resolve("data/version-2"));
    ByteSequence value = ByteSequence.from(new byte[10_000]);
    for (int first = 0; first < 100_000; first += 100) {
      Op[] puts =
          IntStream.range(first, first + 100)
              .mapToObj(i -> Op.put(ByteSequence.from("k" + i, US_ASCII), value, PutOption.DEFAULT))
              .toArray(Op[]::new);
      clients.get(leader).getKVClient().txn().Then(puts).commit().join();
    }
    writeEvery(10, () -> clients.get(leader).getKVClient().put(KEY, value).join());
    join(leader, late);
  }

  /** A write that fails ends the scenario. */
  private static void writeEvery(long ms, Callable<?> write) {
    Runnable attempt =
        () -> {
          try {
            write.call();
          } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
          }
        };
    Executors.newSingleThreadScheduledExecutor()
        .scheduleAtFixedRate(attempt, 0, ms, TimeUnit.MILLISECONDS);
  }

  /** Starts a member again, and waits until it answers a linearizable read. */
  private void join(GreyMember leader, GreyMember late) throws Exception {
    long epoch = leader.status().epoch();
    long snapshots = leader.metric("zk_snap_count");
    late.output.awaitEnd();
    late.output.startAgain();
    late.startAgain();
    Await.until(
        "its connection", 60_000, () -> late.localPortTo(leader, GreyMember.QUORUM_PORT) != 0);
    long beganNanos = System.nanoTime();
    Await.until("it serves", 300_000, () -> late.status().isServing() && late.readKey() == 200);
    System.out.printf("%s: caught up after %d ms%n", fault, msSince(beganNanos));
    assertThat(leader.status().epoch()).isEqualTo(epoch);
    assertThat(leader.metric("zk_snap_count")).isEqualTo(snapshots + 1);
  }

  private GreyMember start(GreyMember.Disk disk, int heapMiB) throws Exception {
    String settings =
        "etcdQuotaBackendBytes=%d\n4lw.commands.whitelist=*\n".formatted(heapMiB * (1L << 19));
    GreyMember.Program program = new GreyMember.Program(heapMiB, settings, etcd);
    for (int id = 1; id <= 3; id++) {
      GreyMember member = new GreyMember(id, home.resolve("m" + id), disk, program);
      members.add(member);
      clients.put(member, Client.builder().endpoints(member.etcdUrl()).retryMaxAttempts(0).build());
    }
    return awaitLeader();
  }

  private GreyMember awaitLeader() throws Exception {
    for (GreyMember member : members) {
      Await.until("a write at " + member, GreyScenario.WAIT_MS, () -> put(member, 5_000));
    }
    for (GreyMember member : members) {
      if (isLeader(member)) {
        return member;
      }
    }
    throw new AssertionError("no leader");
  }

  private StatusResponse status(GreyMember member) throws Exception {
    return clients.get(member).getMaintenanceClient().statusMember(member.etcdUrl()).get();
  }

  private boolean isLeader(GreyMember member) throws Exception {
    StatusResponse status = status(member);
    return status.getLeader() == status.getHeader().getMemberId();
  }

  private List<GreyMember> without(GreyMember one) {
    return members.stream().filter(each -> each != one).toList();
  }

  private boolean put(GreyMember member, long timeoutMs) throws InterruptedException {
    try {
      clients.get(member).getKVClient().put(KEY, KEY).get(timeoutMs, TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
  }

  private void assertShortGap(GreyMember member) throws InterruptedException {
    long beganNanos = System.nanoTime();
    while (!put(member, 300) && msSince(beganNanos) < 30_000) {
      Thread.sleep(10);
    }
    long gapMs = msSince(beganNanos);
    System.out.printf("%s: the gap in writes is %d ms%n", fault, gapMs);
    assertThat(gapMs).isLessThan(LONGEST_GAP_MS);
  }

  private static long msSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }
}
