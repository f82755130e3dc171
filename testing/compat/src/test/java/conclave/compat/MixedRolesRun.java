package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * One seed of {@link MixedRolesTest}: faults under each kind of leader, with clients everywhere.
 */
final class MixedRolesRun implements AutoCloseable {
  static final int HOSTED_OBSERVER = 4;

  private static final System.Logger LOG = System.getLogger(MixedRolesRun.class.getName());
  private static final int HOST = ObserverHost.SID;
  private static final List<Integer> LEADERS = List.of(3, 2, 3);
  private static final int CLIENTS_PER_MEMBER = 2;
  private static final int SYNC_LIMIT_MS = Ensemble.SYNC_LIMIT * Ensemble.TICK_MS;

  private final Ensemble ensemble;
  private final Random random;
  private final SyncCheck syncs = new SyncCheck();
  private final List<PipeliningClient> clients = new ArrayList<>();

  MixedRolesRun(Ensemble ensemble, Random random) {
    this.ensemble = ensemble;
    this.random = random;
  }

  void run() throws IOException {
    startClients();
    for (int leader : LEADERS) {
      assignRoles(leader);
      checkEveryMember();
      injectFault(anyOf(membersBut(ensemble.leader())));
      checkEveryMember();
      injectFault(random.nextInt(3) > 0 ? ensemble.leader() : anyOf(ensemble.ids()));
      checkEveryMember();
    }
    assertThat(clients).allMatch(client -> client.replies() > 0);
    assertThat(syncs.checkedReads()).isPositive();
    int replies = clients.stream().mapToInt(PipeliningClient::replies).sum();
    log(replies + " replies, " + syncs.checkedReads() + " reads checked after a sync");
  }

  @Override
  public void close() {
    clients.forEach(PipeliningClient::close);
  }

  private void startClients() throws IOException {
    try (Wire wire = ensemble.superUser(ensemble.leader())) {
      PipelinedRequests.prepare(wire);
      wire.endSession();
    }
    for (int sid : ensemble.ids()) {
      awaitAnswers(sid);
      for (int i = 0; i < CLIENTS_PER_MEMBER; i++) {
        clients.add(new PipeliningClient(ensemble, sid, syncs, random.nextLong()));
      }
    }
    expectElection();
    clients.forEach(PipeliningClient::start);
  }

  private void assignRoles(int leader) throws IOException {
    log("Making server " + leader + " the leader");
    expectElection();
    ServerProcess hosted = ensemble.server(HOSTED_OBSERVER);
    if (ensemble.leader() == HOST) {
      // Otherwise makeLead would wait for an observer that has no host.
      hosted.kill();
    }
    ensemble.makeLead(leader);
    // Conclave's observer connects to the leader while its host is down, and stays there.
    if (ensemble.figure(HOST, "zk_synced_observers").orElse(0) == 0) {
      hosted.kill();
      ensemble.restoreAll();
    }
  }

  private void injectFault(int sid) {
    ServerProcess server = ensemble.server(sid);
    boolean isLeader = sid == ensemble.leader();
    if (isLeader) {
      expectElection();
    }
    if (random.nextBoolean()) {
      log("Killing server " + sid);
      server.kill();
      ensemble.votersBut(sid).forEach(this::awaitAnswers);
      server.launch();
      return;
    }
    if (isLeader && server.target().isApache()) {
      // A deposed ZooKeeper leader answers its learners' syncs until it notices.
      syncs.exempt(ensemble.ids());
    }
    int pauseMs = random.nextInt(2 * SYNC_LIMIT_MS);
    log("Pausing server " + sid + " for " + pauseMs + " ms");
    server.pause();
    assertThat(server.endsWithin(Duration.ofMillis(pauseMs))).isFalse();
    if (pauseMs > SYNC_LIMIT_MS) {
      ensemble.votersBut(sid).forEach(this::awaitAnswers);
    }
    server.resume();
  }

  /**
   * ZooKeeper's leader answers its own clients' syncs without waiting for commits that its
   * followers may have applied. During an election, each voter may become that leader.
   */
  private void expectElection() {
    syncs.exempt(zooKeepersAmong(ensemble.votersBut(0)));
  }

  /** The clients' requests in flight are awaited too, because the next fault would end them. */
  private void checkEveryMember() {
    membersBut(HOSTED_OBSERVER).forEach(this::awaitAnswers);
    int leader = ensemble.leader();
    // ZooKeeper's observer never connects to the leader if it has observerMasterPort.
    if (leader != HOST || !ensemble.mix().kind(HOSTED_OBSERVER).isApache()) {
      awaitAnswers(HOSTED_OBSERVER);
    }
    awaitSessions();
    syncs.exempt(zooKeepersAmong(List.of(leader)));
    awaitSessions();
    log("Every member answers; server " + leader + " leads");
  }

  /** Waits until each client has finished its current session and another one. */
  private void awaitSessions() {
    List<Integer> before = clients.stream().map(PipeliningClient::finishedSessions).toList();
    for (int i = 0; i < clients.size(); i++) {
      PipeliningClient client = clients.get(i);
      int wanted = before.get(i) + 2;
      Ensemble.await(
          "progress of every client",
          () -> {
            clients.forEach(PipeliningClient::throwIfFailed);
            return client.finishedSessions() >= wanted;
          });
    }
  }

  private void awaitAnswers(int sid) {
    Ensemble.await("server " + sid + " answers", () -> answers(sid));
  }

  /** Tries a new session, a write and a sync; false if the member closes the connection. */
  private boolean answers(int sid) {
    clients.forEach(PipeliningClient::throwIfFailed);
    assertThat(ensemble.server(sid).alive()).as("server %d is alive", sid).isTrue();
    try (Wire wire = Wire.open(ensemble.server(sid))) {
      PipeliningClient.shake(ensemble.server(sid), wire, Handshake.fresh());
      wire.ok(PipelinedRequests.CREATE_EPHEMERAL.request());
      wire.ok(PipelinedRequests.SYNC.request());
      wire.endSession();
      return true;
    } catch (SocketTimeoutException e) {
      throw new AssertionError("server " + sid + " doesn't answer on an open connection", e);
    } catch (IOException disconnected) {
      return false;
    }
  }

  private List<Integer> zooKeepersAmong(List<Integer> sids) {
    return sids.stream().filter(sid -> ensemble.mix().kind(sid).isApache()).toList();
  }

  private List<Integer> membersBut(int sid) {
    return ensemble.ids().stream().filter(other -> other != sid).toList();
  }

  private int anyOf(List<Integer> sids) {
    return sids.get(random.nextInt(sids.size()));
  }

  private static void log(String step) {
    LOG.log(Level.INFO, step);
  }
}
