package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.admin.EnsembleReport;
import conclave.admin.MemberChanges;
import conclave.admin.connection.FourLetterWord;
import conclave.admin.connection.Target;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.harness.Await;
import conclave.harness.RawClient;
import conclave.protocol.Request.SetData;
import conclave.protocol.Request.Sync;
import conclave.protocol.status.Role;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.curator.framework.state.ConnectionState;

/** One fault of {@link GreyFailureTest}. Its members and clients end with this process. */
final class GreyScenario {
  /** Longer than syncLimit, and than a session with the time that a new leader adds. */
  private static final long FAULT_MS = 13_000;

  /** Well below syncLimit, with room for a busy machine. */
  private static final long MAX_GAP_MS = 7_000;

  /** For the start of a JVM on a busy machine. */
  static final int WAIT_MS = 180_000;

  enum Fault {
    LOG_BLOCKED,
    FOLLOWER_VOLUME_FROZEN,
    LEADER_VOLUME_FROZEN,
    LEADER_STOPPED,
    LEADER_CUT_OFF,
    LEADER_DEAF,
    LEADER_CUT_OFF_FOR_8_S,
    FOLLOWER_CUT_FROM_LEADER,
    FOLLOWER_CUT_OFF_BESIDE_UNSTARTED_OBSERVER,
    LEADER_STOPPED_BESIDE_UNSTARTED_OBSERVER,
    LEADER_QUORUM_PORT_CUT,
    LEADER_STOPPED_AND_CANDIDATES_PORT_CUT,
    HAND_OVER_TO_HUNG_DISK,
    HAND_OVER_TO_DATA_DIR_THAT_HANGS,
    HAND_OVER_TO_CUT_PORT,
    LEADER_KILLED_BESIDE_DEAD_ELECTION_LINK,
    LEADER_SYNC_HANGS,
    LEADER_KILLED_WITH_SLOW_SYNCS,
    PIPELINED_SYNCS
  }

  private final Fault fault;
  private final List<GreyMember> members = new ArrayList<>();
  private final Map<GreyMember, GreyClients> clients = new HashMap<>();
  private final List<AutoCloseable> repairs = new ArrayList<>();
  private final GreyMember leader;
  private final GreyMember faulty;
  private final List<GreyMember> healthy;
  private final GreyLocks locks;

  /** Takes the fault and a directory. */
  public static void main(String[] args) {
    Namespaces.exitAfter(() -> new GreyScenario(Fault.valueOf(args[0]), Path.of(args[1])).run());
  }

  private GreyScenario(Fault fault, Path home) throws Exception {
    this.fault = fault;
    GreyMember.prepareRouter();
    GreyMember.Disk disk =
        switch (fault) {
          case LEADER_SYNC_HANGS, LEADER_KILLED_WITH_SLOW_SYNCS -> GreyMember.Disk.SLOW_SYNCS;
          case HAND_OVER_TO_DATA_DIR_THAT_HANGS -> GreyMember.Disk.SEPARATE_LOG;
          default -> GreyMember.Disk.ONE_VOLUME;
        };
    // The router has no route to this observer's address.
    String settings =
        fault.name().endsWith("UNSTARTED_OBSERVER") ? "server.4=10.0.4.2:2888:3888:observer\n" : "";
    GreyMember.Program program = new GreyMember.Program(256, settings, "");
    for (int id = 1; id <= 3; id++) {
      members.add(new GreyMember(id, home.resolve("member" + id), disk, program));
    }
    for (GreyMember member : members) {
      Await.until("a member serves", WAIT_MS, () -> member.status().isServing());
      clients.put(member, new GreyClients(member));
    }
    leader =
        members.stream()
            .filter(each -> each.status().role() == Role.LEADER)
            .findAny()
            .orElseThrow();
    faulty = fault.name().startsWith("LEADER") ? leader : without(leader).get(0);
    healthy = without(faulty);
    locks =
        new GreyLocks(
            home,
            faulty,
            clients.get(faulty).idle,
            healthy.get(0),
            clients.get(healthy.get(0)).idle);
  }

  private List<GreyMember> without(GreyMember one) {
    return members.stream().filter(each -> each != one).toList();
  }

  private long takeGapMs(Function<GreyClients, GreyClients.Writer> writer) {
    return healthy.stream()
        .map(clients::get)
        .map(writer)
        .mapToLong(GreyClients.Writer::takeGapMs)
        .max()
        .orElseThrow();
  }

  private void run() throws Exception {
    assertThat(leader.status().role() == Role.LEADER).as("no election before the fault").isTrue();
    takeGapMs(each -> each.sets);
    takeGapMs(each -> each.puts);
    inject();
    if (fault == Fault.FOLLOWER_CUT_FROM_LEADER || fault == Fault.LEADER_CUT_OFF) {
      Await.until("status shows it", () -> report().table().contains("it is cut off"));
      assertThat(FourLetterWord.ask(faulty.host, GreyMember.CLIENT_PORT, null, "srvr", WAIT_MS))
          .contains("not currently serving");
      assertThat(report().votersUp()).isEqualTo(2);
    }
    // The fault's duration is an input of the scenario.
    Thread.sleep(fault == Fault.LEADER_CUT_OFF_FOR_8_S ? 8_000 : FAULT_MS);
    checkMonitoring();
    for (AutoCloseable repair : repairs) {
      repair.close();
    }
    Await.until(
        "the member is ready again",
        WAIT_MS,
        () -> !faulty.alive() || faulty.probe("/ready") == 200);
    long setGapMs = takeGapMs(each -> each.sets);
    long putGapMs = takeGapMs(each -> each.puts);
    long disconnections =
        healthy.stream()
            .flatMap(each -> clients.get(each).changes.stream())
            .filter(ConnectionState.SUSPENDED::equals)
            .count();
    System.out.printf(
        "%s: gap %d ms (Curator), %d ms (jetcd); %d disconnections; %d locks passed on%n",
        fault, setGapMs, putGapMs, disconnections, locks.passed());
    locks.assertNoOverlap();
    for (GreyMember member : healthy) {
      clients.get(member).assertNothingIsLost();
    }
    if (fault == Fault.LOG_BLOCKED) {
      clients.get(faulty).assertNothingIsLost();
    }
    assertThat(Math.max(setGapMs, putGapMs)).isLessThan(MAX_GAP_MS);
  }

  private void inject() throws Exception {
    switch (fault) {
      case LOG_BLOCKED -> blockLog();
      case FOLLOWER_VOLUME_FROZEN, LEADER_VOLUME_FROZEN -> repairs.add(faulty.freezeVolume());
      case LEADER_STOPPED, LEADER_STOPPED_BESIDE_UNSTARTED_OBSERVER -> stopLeader();
      case LEADER_CUT_OFF, LEADER_CUT_OFF_FOR_8_S, FOLLOWER_CUT_OFF_BESIDE_UNSTARTED_OBSERVER ->
          cutFrom(healthy);
      case LEADER_DEAF -> dropIncoming(faulty, "");
      case FOLLOWER_CUT_FROM_LEADER -> cutFrom(List.of(leader));
      case LEADER_QUORUM_PORT_CUT -> cutQuorumPort(faulty);
      case LEADER_STOPPED_AND_CANDIDATES_PORT_CUT -> stopLeaderBesideUnreachableCandidate();
      case HAND_OVER_TO_CUT_PORT -> {
        cutQuorumPort(faulty);
        handOverInVain("is unreachable. Check the network");
      }
      case HAND_OVER_TO_DATA_DIR_THAT_HANGS -> {
        repairs.add(faulty.freezeVolume());
        handOverInVain("Check its disks");
      }
      case LEADER_KILLED_BESIDE_DEAD_ELECTION_LINK -> killLeaderBesideDeadElectionLink();
      case HAND_OVER_TO_HUNG_DISK -> handOverToHungDisk();
      case LEADER_SYNC_HANGS -> repairs.add(faulty.delaySyncs(Integer.MAX_VALUE));
      case LEADER_KILLED_WITH_SLOW_SYNCS -> {
        for (GreyMember member : members) {
          repairs.add(member.delaySyncs(100));
        }
        clients.get(leader).assertNothingIsLost();
        leader.kill();
      }
      case PIPELINED_SYNCS -> pipelineSyncs();
    }
  }

  private void cutFrom(List<GreyMember> others) throws Exception {
    for (GreyMember other : others) {
      repairs.add(other.dropTo(faulty, ""));
      repairs.add(faulty.dropTo(other, ""));
    }
  }

  private void dropIncoming(GreyMember member, String selector) throws Exception {
    for (GreyMember other : without(member)) {
      repairs.add(other.dropTo(member, selector));
    }
  }

  private void cutQuorumPort(GreyMember member) throws Exception {
    dropIncoming(member, "ipproto tcp dport " + GreyMember.QUORUM_PORT);
  }

  private void stopLeader() throws Exception {
    leader.pause();
    repairs.add(leader::resume);
  }

  /** Of two survivors with the same history, the one with the higher id is elected. */
  private void stopLeaderBesideUnreachableCandidate() throws Exception {
    cutQuorumPort(healthy.get(1));
    setWriting(false);
    Await.until(
        "all members have the same history",
        () -> members.stream().map(each -> each.status().zxid()).distinct().count() == 1);
    stopLeader();
    setWriting(true);
    repairs.add(0, () -> assertThat(healthy.get(0).status().role() == Role.LEADER).isTrue());
  }

  private void setWriting(boolean isWriting) {
    clients.values().forEach(each -> each.isWriting = isWriting);
  }

  /** As if a firewall had forgotten the idle connection between the two followers. */
  private void killLeaderBesideDeadElectionLink() throws Exception {
    GreyMember acceptor = healthy.get(0);
    GreyMember opener = healthy.get(1);
    int port = opener.localPortTo(acceptor, GreyMember.ELECTION_PORT);
    repairs.add(opener.dropTo(acceptor, "ipproto tcp sport " + port));
    repairs.add(acceptor.dropTo(opener, "ipproto tcp dport " + port));
    Await.until(
        "the connection is replaced",
        30_000,
        () -> !List.of(0, port).contains(opener.localPortTo(acceptor, GreyMember.ELECTION_PORT)));
    leader.kill();
  }

  private void handOverInVain(String reason) throws Exception {
    long epoch = leader.status().epoch();
    ClientOptions options =
        ClientOptions.defaults()
            .withCredentials("digest", "super:secret".getBytes(StandardCharsets.US_ASCII));
    try (ConclaveClient client = ConclaveClient.connect(leader.address(), options).join()) {
      MemberChanges changes =
          new MemberChanges(client, Target.of(leader.address(), options), step -> {});
      assertThat(changes.lead(faulty.id, Duration.ofMillis(WAIT_MS)))
          .get()
          .asString()
          .contains("The leader is still");
    }
    assertThat(leader.status().epoch()).isEqualTo(epoch);
    assertThat(leader.output.log()).contains(reason);
  }

  /** A request at the wrong port makes the replica's thread, or an event loop, log a warning. */
  private void blockLog() throws Exception {
    faulty.output.block();
    for (int port : List.of(GreyMember.ELECTION_PORT, GreyMember.CLIENT_PORT)) {
      Socket socket = new Socket(faulty.host, port);
      repairs.add(socket);
      socket
          .getOutputStream()
          .write("GET / HTTP/1.1\r\nHost: member\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    }
    int logged = faulty.output.log().length();
    repairs.add(() -> {
      faulty.output.resume();
      Await.until(
          "the queued line", () -> faulty.output.log().substring(logged).contains("QuorumNetwork"));
    });
  }

  private void handOverToHungDisk() throws Exception {
    setWriting(false);
    repairs.add(faulty.freezeVolume());
    long zxid = leader.status().zxid();
    CompletableFuture<?> move =
        clients.get(leader).etcd.getMaintenanceClient().moveLeader(faulty.id);
    // The request must arrive before a write shows that the disk hangs.
    Await.until("the successor's check", () -> leader.status().zxid() > zxid);
    setWriting(true);
    repairs.add(() -> assertThatThrownBy(move::join).hasMessageContaining("Check its disks"));
  }

  private void pipelineSyncs() throws IOException {
    List<conclave.protocol.Request> requests = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      requests.add(new SetData("/", new byte[1], -1));
      requests.add(new Sync("/"));
    }
    try (RawClient client =
        RawClient.on(new Socket(faulty.host, GreyMember.CLIENT_PORT)).withSession()) {
      client.sendBytes(RawClient.frames(1, requests));
      List<Long> zxids = new ArrayList<>();
      while (zxids.size() < requests.size()) {
        zxids.add(client.readReply().zxid());
      }
      assertThat(zxids).isSorted();
    }
  }

  private EnsembleReport report() {
    return EnsembleReport.of(members.stream().map(GreyMember::status).toList());
  }

  private void checkMonitoring() throws IOException {
    if (faulty.running()) {
      assertThat(faulty.probe("/live")).isEqualTo(200);
    }
    if (fault.name().matches(".*(FROZEN|HUNG_DISK|HANGS)")) {
      assertThat(faulty.probe("/ready")).isEqualTo(503);
      assertThat(faulty.output.log()).contains("The disk hangs");
      assertThat(report().verdict().text())
          .contains(faulty.address() + ": its disk hangs", "no voter may fail");
    }
    if (fault.name().endsWith("VOLUME_FROZEN")) {
      long beganNanos = System.nanoTime();
      assertThat(faulty.readKey()).isEqualTo(503);
      assertThat(Duration.ofNanos(System.nanoTime() - beganNanos))
          .as("a call doesn't wait for a leader that this member can't follow")
          .isLessThan(Duration.ofSeconds(2));
    }
  }
}
