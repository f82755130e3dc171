package conclave.server.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.FreePorts;
import conclave.harness.LogLines;
import conclave.protocol.HostPort;
import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import conclave.server.admin.DaemonThreads;
import conclave.server.config.ServerConfig.QuorumAddress;
import conclave.server.names.HostResolver;
import conclave.server.names.MockNames;
import conclave.server.quorum.QuorumInput.LeaderClosed;
import conclave.server.quorum.QuorumInput.LeaderConnected;
import conclave.server.quorum.QuorumInput.PeerLinkDown;
import conclave.server.quorum.QuorumInput.PeerLinkUp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 2 connects to member 1 by name, while the name service changes, fails or hangs. */
class LookUpsTest {
  private static final String OLD = "127.0.0.2";
  private static final String NEW = "127.0.0.3";

  private final MockNames names = new MockNames().put("one", OLD);
  private final RecordingInbox inbox = new RecordingInbox();
  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private int quorumPort;
  private int electionPort;

  @BeforeEach
  void choosePorts() throws IOException {
    quorumPort = FreePorts.next();
    electionPort = FreePorts.next();
  }

  @AfterEach
  void close() throws Exception {
    names.heal();
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private TestNetwork start(Members members) throws Exception {
    TestNetwork network =
        members
            .with(1, new QuorumAddress("one", quorumPort, electionPort))
            .with(2, 0, 0)
            .names(names)
            .start(2, inbox);
    open.push(network::stop);
    return network;
  }

  private ServerSocket listen(String address, int port) throws IOException {
    ServerSocket socket = new ServerSocket(port, 50, InetAddress.getByName(address));
    socket.setSoTimeout((int) RecordingInbox.PATIENCE_MS);
    open.push(socket);
    return socket;
  }

  private RawSocket acceptMember(ServerSocket at) throws IOException {
    RawSocket socket = RawSocket.accept(at);
    open.push(socket);
    assertThat(socket.readGreeting().serverId()).isEqualTo(2);
    return socket;
  }

  private void breakNames(String how) {
    switch (how) {
      case "fail" -> names.fail();
      case "hang" -> names.hang();
      default -> names.delete("one");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"fail", "hang", "delete"})
  void bothPortsAreReachedAtTheLastAddress(String how) throws Exception {
    ServerSocket election = listen(OLD, electionPort);
    listen(OLD, quorumPort);
    TestNetwork network = start(new Members());
    RawSocket first = acceptMember(election);

    breakNames(how);
    first.close();

    acceptMember(election);
    network.connect(-1, 1);
    inbox.await(LeaderConnected.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"fail", "hang"})
  void movedMemberIsFoundAlthoughAnotherServerHasItsOldAddress(String how) throws Exception {
    ServerSocket old = listen(OLD, electionPort);
    ServerSocket moved = listen(NEW, electionPort);
    start(new Members());
    RawSocket first = acceptMember(old);
    breakNames(how);
    first.close();
    RawSocket toAnotherServer = acceptMember(old);

    names.put("one", NEW).heal();

    assertThat(toAnotherServer.isHungUpOn()).isTrue();
    acceptMember(moved);
  }

  /** The old process is frozen, or is another member, so its connection stays open. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void movedMemberIsFoundAlthoughTheOldConnectionStays(boolean asksToConnectBack) throws Exception {
    ServerSocket old = listen(OLD, electionPort);
    ServerSocket moved = listen(NEW, electionPort);
    TestNetwork network = start(new Members());
    acceptMember(old);
    inbox.await(PeerLinkUp.class);
    names.put("one", NEW);

    Await.until(
        "the old connection is closed",
        () -> {
          if (asksToConnectBack) {
            RawSocket.connect(network.electionAddresses().get(0)).greet(1).close();
          } else {
            network.sendNotification(1, new Notification(ServerState.LOOKING, 2, 0, 1, 0, 2, ""));
          }
          return inbox.has(PeerLinkDown.class);
        });

    acceptMember(moved);
  }

  @Test
  void addressOfADeletedHostIsDroppedWhenItRefusesAConnection() throws Exception {
    try (HostResolver resolver = new HostResolver(names)) {
      resolver.addresses("one").fresh().get();
      names.fail();
      resolver.addresses("one").fresh().get();
      resolver.unreachable("one");
      assertThat(resolver.addresses("one").usable().get()).isPresent();

      names.delete("one");
      names.heal();
      Await.until(
          "the deletion is known",
          () -> resolver.addresses("one").fresh().get().isEmpty() && resolver.isDeleted("one"));
      resolver.unreachable("one");

      assertThat(resolver.addresses("one").usable().get()).isEmpty();
    }
  }

  @Test
  void backupConnectsToTheLastAddress() throws Exception {
    listen(OLD, quorumPort);
    try (QuorumDialer dialer =
        new QuorumDialer(Members.security(Map.of()), DaemonThreads.named("dialer"), names)) {
      dialer.dial(new HostPort("one", quorumPort), dialer.schemes().get(0)).close();
      names.fail();
      dialer.dial(new HostPort("one", quorumPort), dialer.schemes().get(0)).close();
    }
  }

  @Test
  @Tag("full")
  void logBlamesTheLookUp() throws Exception {
    names.hang();
    try (LogLines log = new LogLines()) {
      TestNetwork network = start(new Members().cnxTimeoutMs(100).connectLimitMs(100));
      inbox.await(PeerLinkDown.class);
      network.connect(-1, 1);

      assertThat(inbox.await(LeaderClosed.class).why()).contains("the look-up of one");
      Await.until("a warning", () -> log.messages().toString().contains("Check the name servers"));
      assertThat(log.messages()).noneMatch(line -> line.contains("firewall"));
    }
  }
}
