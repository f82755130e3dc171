package conclave.server.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import conclave.harness.Await;
import conclave.harness.FreePorts;
import conclave.harness.LogLines;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.JuteWriter;
import conclave.protocol.LearnerInfo;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.server.quorum.QuorumInput.LeaderClosed;
import conclave.server.quorum.QuorumInput.LeaderConnected;
import conclave.server.quorum.QuorumInput.LeaderPackets;
import conclave.server.quorum.QuorumInput.LeaderSnapshot;
import conclave.server.quorum.QuorumInput.LearnerClosed;
import conclave.server.quorum.QuorumInput.LearnerConnected;
import conclave.server.quorum.QuorumInput.LearnerPackets;
import conclave.server.quorum.QuorumInput.LearnerProgress;
import conclave.server.quorum.QuorumInput.PeerLinkDown;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.Restore;
import conclave.state.StateMachine;
import conclave.storage.snapshot.SnapshotStreamDecoder;
import conclave.storage.snapshot.SnapshotStreamWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.StampedLock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

class QuorumPortTest {
  private static final QuorumPacket INFO = info(QuorumPacketType.OBSERVERINFO, 17);

  private final RecordingInbox inbox = new RecordingInbox();
  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T opened(T resource) {
    open.add(resource);
    return resource;
  }

  /** Starts member 2, which can't connect to member 1's election port. */
  private TestNetwork start(Members members) throws Exception {
    TestNetwork network = members.with(2, 0, 0).start(2, inbox);
    open.add(network::stop);
    inbox.expect(new PeerLinkDown(1));
    return network;
  }

  private TestNetwork leader() throws Exception {
    return start(new Members().with(1, 0, FreePorts.next()));
  }

  private RawSocket connect(TestNetwork to) throws Exception {
    return opened(RawSocket.connect(to.quorumAddresses().get(0)));
  }

  private static QuorumPacket packet(QuorumPacketType type, long zxid, int length) {
    byte[] data = new byte[length];
    new Random(zxid).nextBytes(data);
    return new QuorumPacket(type, zxid, data);
  }

  private static void assertSame(QuorumPacket actual, QuorumPacket expected) {
    assertThat(RawSocket.bytes(actual)).isEqualTo(RawSocket.bytes(expected));
  }

  private static QuorumPacket info(long sid) {
    return info(QuorumPacketType.FOLLOWERINFO, sid);
  }

  private static QuorumPacket info(QuorumPacketType type, long sid) {
    return new QuorumPacket(
        type, 0x100000000L, new LearnerInfo(sid, LearnerInfo.PROTOCOL_VERSION, 0, 0).toBytes());
  }

  /** Connects a learner that isn't a member; there may be several. */
  private long learner(RawSocket socket) throws Exception {
    socket.send(INFO);
    long link = inbox.next(LearnerConnected.class).link();
    LearnerPackets first = inbox.next(LearnerPackets.class);
    assertThat(first.link()).isEqualTo(link).isPositive();
    assertThat(first.packets()).hasSize(1);
    assertSame(first.packets().get(0), INFO);
    return link;
  }

  // --- connections from learners

  @Test
  void learnerAndLeaderExchangePackets() throws Exception {
    TestNetwork network = leader();
    RawSocket socket = connect(network);
    long link = learner(socket);
    List<QuorumPacket> packets =
        List.of(
            new QuorumPacket(QuorumPacketType.LEADERINFO, 0x200000000L, new byte[] {0, 1, 0, 0}),
            packet(QuorumPacketType.PROPOSAL, 0x200000001L, 100),
            packet(QuorumPacketType.PROPOSAL, 0x200000002L, 300_000),
            new QuorumPacket(QuorumPacketType.COMMIT, 0x200000001L),
            packet(QuorumPacketType.PROPOSAL, 0x200000003L, 0),
            packet(QuorumPacketType.PROPOSAL, 0x200000004L, 70_000),
            packet(QuorumPacketType.PROPOSAL, 0x200000005L, 10_000),
            new QuorumPacket(
                QuorumPacketType.REQUEST.code(),
                0,
                new byte[20_000],
                List.of(new Id("digest", "me:" + "x".repeat(500)), new Id("ip", "::1"))));
    packets.forEach(each -> network.send(link, each));
    network.flushLinks();
    for (QuorumPacket sent : packets) {
      assertSame(socket.readPacket(), sent);
    }
    QuorumPacket ack = new QuorumPacket(QuorumPacketType.ACK, 0x200000001L);
    socket.send(ack);
    assertSame(inbox.next(LearnerPackets.class).packets().get(0), ack);
    socket.close();
    inbox.expect(new LearnerClosed(link));
  }

  @Test
  void packetsOfOneReadArePassedOnTogether() throws Exception {
    TestNetwork network = leader();
    RawSocket socket = connect(network);
    learner(socket);
    JuteWriter many = new JuteWriter();
    for (int i = 0; i < 100; i++) {
      new QuorumPacket(QuorumPacketType.ACK, i).write(many);
    }
    socket.send(many.toByteArray());
    int seen = 0;
    int batches = 0;
    while (seen < 100) {
      for (QuorumPacket each : inbox.next(LearnerPackets.class).packets()) {
        assertThat(each.zxid()).isEqualTo(seen++);
      }
      batches++;
    }
    assertThat(batches).isLessThan(10);
  }

  @Test
  void packetsOfAPausedLinkWaitAtTheSender() throws Exception {
    TestNetwork network = leader();
    RawSocket paused = connect(network);
    long pausedLink = learner(paused);
    RawSocket other = connect(network);
    long otherLink = learner(other);
    network.setReading(pausedLink, false);
    paused.send(new QuorumPacket(QuorumPacketType.ACK, 1));
    other.send(new QuorumPacket(QuorumPacketType.ACK, 2));
    assertThat(inbox.next(LearnerPackets.class).link()).isEqualTo(otherLink);
    inbox.expectNothingMore();

    network.setReading(pausedLink, true);
    assertThat(inbox.next(LearnerPackets.class).link()).isEqualTo(pausedLink);
  }

  @Test
  void incompletePacketsAreCompletedLater() throws Exception {
    TestNetwork network = leader();
    RawSocket socket = connect(network);
    for (byte b : RawSocket.bytes(INFO)) {
      socket.send(new byte[] {b});
    }
    inbox.next(LearnerConnected.class);
    assertSame(inbox.next(LearnerPackets.class).packets().get(0), INFO);
    QuorumPacket request = packet(QuorumPacketType.REQUEST, 0, 1000);
    for (byte b : RawSocket.bytes(request)) {
      socket.send(new byte[] {b});
    }
    assertSame(inbox.next(LearnerPackets.class).packets().get(0), request);
  }

  static List<byte[]> garbage() {
    JuteWriter tooLong = new JuteWriter();
    tooLong.writeInt(QuorumPacketType.FOLLOWERINFO.code());
    tooLong.writeLong(0);
    tooLong.writeInt(Integer.MAX_VALUE);
    JuteWriter slow = new JuteWriter();
    slow.writeInt(QuorumPacketType.FOLLOWERINFO.code());
    slow.writeLong(0);
    slow.writeInt(1 << 20);
    slow.writeRaw(new byte[8000], 0, 8000);
    return List.of(
        RawSocket.bytes(new QuorumPacket(QuorumPacketType.ACK, 1)),
        RawSocket.bytes(new QuorumPacket(QuorumPacketType.SNAP, 1)),
        RawSocket.bytes(new QuorumPacket(4711, 1, null, null)),
        "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII),
        RawSocket.greeting(-65536, 1, "127.0.0.1:3888"),
        tooLong.toByteArray(),
        slow.toByteArray());
  }

  @ParameterizedTest
  @MethodSource("garbage")
  void malformedFirstPacketIsNotReportedToTheReplica(byte[] bytes) throws Exception {
    TestNetwork network = leader();
    assertThat(connect(network).send(bytes).isHungUpOn()).isTrue();
    inbox.expectNothingMore();
  }

  @Test
  void electionConnectionIsNamed() throws Exception {
    TestNetwork network = leader();
    try (LogLines log = new LogLines(QuorumNetwork.class)) {
      assertThat(connect(network).greet(1).isHungUpOn()).isTrue();
      assertThat(log.messages())
          .singleElement(STRING)
          .contains("an election connection, but this is the quorum port. The line server.2 must");
    }
  }

  @Test
  void repeatedRefusalIsLoggedOnceUntilTheLearnerIsAccepted() throws Exception {
    TestNetwork network = leader();
    try (LogLines log = new LogLines(QuorumPort.class)) {
      for (String why : List.of("refused", "refused", "accepted", "refused")) {
        RawSocket socket = connect(network);
        long link = learner(socket);
        if (why.equals("accepted")) {
          network.send(link, INFO);
        }
        network.close(link, why);
        assertThat(socket.isHungUpOn()).isTrue();
      }
      assertThat(log.messages())
          .allMatch(line -> line.contains(" with server 17 at 127.0.0.1:"))
          .extracting(line -> line.substring(line.lastIndexOf(' ') + 1))
          .containsExactly("refused.", "accepted.", "refused.");
    }
  }

  @Test
  void followerOutsideTheConfigurationIsAccepted() throws Exception {
    TestNetwork network = leader();
    connect(network).send(info(17));
    inbox.await(QuorumInput.LearnerConnected.class);
  }

  @Test
  void malformedPacketClosesOnlyItsConnection() throws Exception {
    TestNetwork network = leader();
    RawSocket good = connect(network);
    long goodLink = learner(good);
    RawSocket bad = connect(network);
    long link = learner(bad);
    QuorumPacket ack = new QuorumPacket(QuorumPacketType.ACK, 1);
    JuteWriter both = new JuteWriter();
    ack.write(both);
    both.writeInt(3);
    both.writeLong(1);
    both.writeInt(Integer.MAX_VALUE);
    bad.send(both.toByteArray());
    assertThat(bad.isHungUpOn()).isTrue();
    assertSame(inbox.next(LearnerPackets.class).packets().get(0), ack);
    inbox.expect(new LearnerClosed(link));
    RawSocket third = connect(network);
    long thirdLink = learner(third);
    third.send(new QuorumPacket(QuorumPacketType.SNAP, 1));
    inbox.expect(new LearnerClosed(thirdLink));
    network.send(goodLink, ack);
    network.flushLinks();
    assertSame(good.readPacket(), ack);
  }

  @Test
  void silentConnectionsDoNotBlockOthers() throws Exception {
    TestNetwork network = leader();
    List<RawSocket> silent = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      silent.add(connect(network));
    }
    learner(connect(network));
    assertThat(silent.get(0).isHungUpOn()).isTrue();
    inbox.expectNothingMore();
  }

  @Test
  void silentConnectionsStayWithinTheLimitForOpenFiles() throws Exception {
    TestNetwork network =
        new Members().with(1, 0, 0).openFiles(512).greetingTimeoutMs(600_000).start(1, inbox);
    try {
      RawSocket oldest = connect(network);
      for (int i = 0; i < 20; i++) {
        connect(network);
      }
      assertThat(oldest.isHungUpOn()).isTrue();
    } finally {
      network.stop();
    }
  }

  @Test
  void silentConnectionIsClosed() throws Exception {
    TestNetwork network = start(new Members().with(1, 0, FreePorts.next()).greetingTimeoutMs(100));
    RawSocket member = connect(network);
    long link = learner(member);
    assertThat(connect(network).isHungUpOn()).isTrue();
    assertThat(connect(network).send(new byte[] {0, 0, 0}).isHungUpOn()).isTrue();
    inbox.expectNothingMore();
    network.send(link, INFO);
    network.flushLinks();
    assertSame(member.readPacket(), INFO);
  }

  @Test
  void replicaIsNotNotifiedOfConnectionsThatItCloses() throws Exception {
    TestNetwork network = leader();
    RawSocket socket = connect(network);
    long link = learner(socket);
    QuorumPacket last = packet(QuorumPacketType.PROPOSAL, 7, 100);
    network.send(link, last);
    network.close(link, "enough");
    assertSame(socket.readPacket(), last);
    assertThat(socket.isHungUpOn()).isTrue();
    network.send(link, last);
    network.flushLinks();
    learner(connect(network));
    inbox.expectNothingMore();
  }

  private long member(RawSocket socket) throws Exception {
    socket.send(info(1));
    long link = inbox.next(LearnerConnected.class).link();
    assertSame(inbox.next(LearnerPackets.class).packets().get(0), info(1));
    return link;
  }

  @Test
  void secondConnectionDoesNotReplaceAResponsiveLearner() throws Exception {
    TestNetwork network = start(new Members().with(1, 0, FreePorts.next()).heardWithinMs(1000));
    RawSocket good = connect(network);
    long link = member(good);
    RawSocket bad;
    try (AutoCloseable answering = answering(good)) {
      bad = connect(network).send(info(1)).send(packet(QuorumPacketType.ACK, 1, 0));
      RawSocket worse = connect(network).send(info(1));
      assertThat(bad.isHungUpOn()).isTrue();
      assertThat(worse.isHungUpOn()).isTrue();
    }
    good.send(packet(QuorumPacketType.ACK, 1, 0));
    QuorumPacket heard;
    do {
      LearnerPackets packets = inbox.next(LearnerPackets.class);
      assertThat(packets.link()).isEqualTo(link);
      heard = packets.packets().get(packets.packets().size() - 1);
    } while (heard.is(QuorumPacketType.PING));
    inbox.expectNothingMore();
  }

  /** Sends packets regularly, like a healthy learner. */
  private static AutoCloseable answering(RawSocket socket) {
    ScheduledExecutorService pings = Executors.newSingleThreadScheduledExecutor();
    pings.scheduleAtFixedRate(
        () -> sendMany(socket, new QuorumPacket(QuorumPacketType.PING, 0), 1),
        0,
        20,
        TimeUnit.MILLISECONDS);
    return () -> {
      pings.shutdown();
      assertThat(pings.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
    };
  }

  @Test
  void reconnectedLearnerIsAcceptedWhenItsOldConnectionCloses() throws Exception {
    TestNetwork network = start(new Members().with(1, 0, FreePorts.next()));
    RawSocket former = connect(network);
    long link = member(former);
    RawSocket current = connect(network).send(info(1));
    QuorumPacket ack = new QuorumPacket(QuorumPacketType.ACK, 1);
    former.send(ack);
    assertThat(inbox.next(LearnerPackets.class).link()).isEqualTo(link);
    former.close();
    inbox.expect(new LearnerClosed(link));
    long next = inbox.next(LearnerConnected.class).link();
    assertThat(next).isNotEqualTo(link);
    assertSame(inbox.next(LearnerPackets.class).packets().get(0), info(1));
    current.send(ack);
    assertSame(inbox.next(LearnerPackets.class).packets().get(0), ack);
  }

  /** A member reconnects while other connections keep claiming its id. */
  @Test
  void connectionThatNeverAnsweredIsReplaced() throws Exception {
    TestNetwork network = start(new Members().with(1, 0, FreePorts.next()));
    for (int i = 0; i < 3; i++) {
      RawSocket bad = connect(network);
      network.send(member(bad), INFO);
      network.flushLinks();
      assertSame(bad.readPacket(), INFO);
    }
    RawSocket good = connect(network);
    long link = member(good);
    network.send(link, INFO);
    network.flushLinks();
    good.readPacket();
    good.send(packet(QuorumPacketType.ACK, 1, 0));
    assertThat(inbox.next(LearnerPackets.class).link()).isEqualTo(link);
    // A connection that has answered isn't replaced.
    connect(network).send(info(1));
    good.send(packet(QuorumPacketType.ACK, 2, 0));
    assertThat(inbox.next(LearnerPackets.class).link()).isEqualTo(link);
    inbox.expectNothingMore();
  }

  @Test
  void connectionFromTheConfiguredAddressReplacesOthersAtOnce() throws Exception {
    TestNetwork network = start(new Members().with(1, 0, FreePorts.next()));
    try (RawSocket bad = RawSocket.connect(network.quorumAddresses().get(0), "127.0.0.2")) {
      long link = member(bad);
      bad.send(packet(QuorumPacketType.ACK, 1, 0));
      assertThat(inbox.next(LearnerPackets.class).link()).isEqualTo(link);
      assertThat(member(connect(network))).isNotEqualTo(link);
    }
  }

  @Test
  void reconnectedLearnerIsAcceptedWhenItsOldConnectionIsSilent() throws Exception {
    TestNetwork network = start(new Members().with(1, 0, FreePorts.next()).heardWithinMs(100));
    member(connect(network));
    long next = member(connect(network));
    network.send(next, INFO);
    network.flushLinks();
    // The replica closes the old connection.
    connect(network).send(info(1));
    assertThat(inbox.next(LearnerConnected.class).link()).isGreaterThan(next);
  }

  @Test
  void largePacketIsSentToManyLearners() throws Exception {
    TestNetwork network = leader();
    List<RawSocket> sockets = new ArrayList<>();
    List<Long> links = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      sockets.add(connect(network));
      links.add(learner(sockets.get(i)));
    }
    QuorumPacket proposal = packet(QuorumPacketType.PROPOSAL, 1, 100_000);
    QuorumPacket inform = new QuorumPacket(QuorumPacketType.INFORM, 1, proposal.data());
    network.send(links.get(0), proposal);
    network.send(links.get(1), proposal);
    network.send(links.get(2), inform);
    network.flushLinks();
    assertSame(sockets.get(0).readPacket(), proposal);
    assertSame(sockets.get(1).readPacket(), proposal);
    assertSame(sockets.get(2).readPacket(), inform);
  }

  @Test
  void slowLearnerIsDisconnected() throws Exception {
    TestNetwork network = leader();
    RawSocket lazy = opened(RawSocket.connectNarrow(network.quorumAddresses().get(0)));
    long lazyLink = learner(lazy);
    RawSocket eager = connect(network);
    long eagerLink = learner(eager);
    Thread reader = new Thread(() -> readAll(eager));
    reader.start();
    QuorumPacket proposal = packet(QuorumPacketType.PROPOSAL, 1, 100_000);
    // 40 MB, with a limit of 16 MB.
    for (int i = 0; i < 400; i++) {
      network.send(lazyLink, proposal);
      if (i % 10 == 0) {
        network.send(eagerLink, proposal);
      }
      network.flushLinks();
    }
    inbox.expect(new LearnerClosed(lazyLink));
    network.close(eagerLink, "done");
    reader.join(TimeUnit.SECONDS.toMillis(20));
    assertThat(reader.isAlive()).isFalse();
  }

  private static void readAll(RawSocket socket) {
    try {
      socket.in().transferTo(new ByteArrayOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void sendMany(RawSocket socket, QuorumPacket packet, int count) {
    try {
      for (int i = 0; i < count; i++) {
        socket.send(packet);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // --- connections to a leader

  @Test
  void connectsToALeaderAndExchangesPackets() throws Exception {
    ServerSocket listening = opened(Members.listen());
    TestNetwork network = start(new Members().with(1, listening.getLocalPort(), FreePorts.next()));
    network.connect(-5, 1);
    network.send(-5, INFO);
    network.flushLinks();
    RawSocket leader = opened(RawSocket.accept(listening));
    inbox.expect(new LeaderConnected(-5));
    assertSame(leader.readPacket(), INFO);
    QuorumPacket first = packet(QuorumPacketType.DIFF, 1, 0);
    leader.send(first);
    assertSame(inbox.next(LeaderPackets.class).packets().get(0), first);
    leader.reset();
    assertThat(inbox.next(LeaderClosed.class).link()).isEqualTo(-5);
  }

  @Test
  void connectionToALeaderIsRetried() throws Exception {
    int port = FreePorts.next();
    TestNetwork network = start(new Members().with(1, port, FreePorts.next()));
    network.connect(-1, 1);
    ServerSocket listening = opened(new ServerSocket());
    listening.setReuseAddress(true);
    listening.bind(new InetSocketAddress("127.0.0.1", port));
    listening.setSoTimeout((int) RecordingInbox.PATIENCE_MS);
    opened(RawSocket.accept(listening));
    inbox.expect(new LeaderConnected(-1));
  }

  @Test
  void unreachableLeaderIsReported() throws Exception {
    TestNetwork network =
        start(new Members().with(1, FreePorts.next(), FreePorts.next()).connectLimitMs(50));
    network.connect(-1, 1);
    LeaderClosed closed = inbox.next(LeaderClosed.class);
    assertThat(closed.link()).isEqualTo(-1);
    assertThat(closed.why()).contains("server 1").contains("refused");
    network.connect(-2, 99);
    assertThat(inbox.next(LeaderClosed.class).link()).isEqualTo(-2);
    network.connect(-3, 1);
    network.close(-3, "no more");
    network.connect(-4, 1);
    assertThat(inbox.next(LeaderClosed.class).link()).isEqualTo(-4);
  }

  @Test
  void unreachableQuorumPortIsLoggedOnce() throws Exception {
    int port = FreePorts.next();
    TestNetwork network = start(new Members().with(1, port, FreePorts.next()).connectLimitMs(50));
    Logger log = (Logger) LoggerFactory.getLogger(QuorumPort.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    log.addAppender(lines);
    try {
      for (int link = -1; link >= -3; link--) {
        network.connect(link, 1);
        inbox.next(LeaderClosed.class);
      }
    } finally {
      log.detachAppender(lines);
    }
    assertThat(lines.list)
        .filteredOn(line -> line.getLevel() == Level.WARN)
        .singleElement()
        .extracting(ILoggingEvent::getFormattedMessage, STRING)
        .contains("127.0.0.1:" + port + ": connection refused. ", "open this port in the firewall");
  }

  // --- followers that serve observers

  @Test
  void observersAreAcceptedOnlyWhileTheyAreServed() throws Exception {
    int port = FreePorts.next();
    TestNetwork network =
        start(new Members().with(1, 0, FreePorts.next()).observerMasterPort(port));
    InetSocketAddress address = new InetSocketAddress("127.0.0.1", port);
    for (int again = 0; again < 2; again++) {
      assertThat(isOpen(address)).isFalse();
      network.hostObservers(true);
      Awaitility.await().until(() -> isOpen(address));
      learner(opened(RawSocket.connect(address)));
      network.hostObservers(false);
      Awaitility.await().until(() -> !isOpen(address));
    }
  }

  private static boolean isOpen(InetSocketAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(address, (int) RecordingInbox.PATIENCE_MS);
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  @Test
  void connectionToAFollowerForObserversIsNotRetried() throws Exception {
    ServerSocket listening = opened(Members.listen());
    TestNetwork network =
        start(
            new Members()
                .with(1, FreePorts.next(), FreePorts.next())
                .observerMasterPort(listening.getLocalPort()));
    network.connectToObserverMaster(-1, 1);
    opened(RawSocket.accept(listening));
    inbox.expect(new LeaderConnected(-1));
    listening.close();
    network.connectToObserverMaster(-2, 1);
    LeaderClosed closed = inbox.next(LeaderClosed.class);
    assertThat(closed.link()).isEqualTo(-2);
    assertThat(closed.why()).contains("its port for observers").contains("refused");
  }

  // --- snapshots

  private static StateMachine tree(int nodes, int dataLength) {
    StateMachine state = new StateMachine(Members.STATE);
    Random random = new Random(1);
    for (int i = 1; i <= nodes; i++) {
      create(state, i, dataLength, random);
    }
    return state;
  }

  private static void create(StateMachine state, int number, int dataLength, Random random) {
    byte[] data = new byte[dataLength];
    random.nextBytes(data);
    state.apply(
        new LoggedTxn(
            new TxnHeader(1, number, number, 1000 + number),
            new Txn.Create(OpCode.CREATE, "/n" + number, data, Acl.OPEN, false, number),
            null),
        EventSink.NONE);
  }

  private static byte[] stream(StateMachine state) {
    SnapshotStreamWriter writer = new SnapshotStreamWriter(state.beginSnapshot());
    JuteWriter out = new JuteWriter();
    while (writer.write(out, 100_000)) {
      // The writer has the data.
    }
    return out.toByteArray();
  }

  @Test
  void snapshotIsSentAsFastAsItIsRead() throws Exception {
    TestNetwork network = leader();
    RawSocket slow = opened(RawSocket.connectNarrow(network.quorumAddresses().get(0)));
    long slowLink = learner(slow);
    RawSocket other = connect(network);
    long otherLink = learner(other);
    StateMachine state = tree(1000, 10_000);
    byte[] expected = stream(tree(1000, 10_000));
    StampedLock lock = new StampedLock();
    SnapshotStreamWriter writer = new SnapshotStreamWriter(state.beginSnapshot());
    CountDownLatch done = new CountDownLatch(1);
    network.sendSnapshot(slowLink, writer, lock.asReadLock(), done::countDown);
    QuorumPacket behind = packet(QuorumPacketType.PROPOSAL, 1001, 100);
    network.send(slowLink, behind);
    network.flushLinks();
    QuorumPacket snap = slow.readPacket();
    assertThat(snap.is(QuorumPacketType.SNAP)).isTrue();
    assertThat(snap.zxid()).isEqualTo(1000);
    // The snapshot isn't read at the moment. Other connections continue, and the tree can be
    // changed.
    for (int i = 0; i < 50; i++) {
      long stamp = lock.tryWriteLock(60, TimeUnit.SECONDS);
      assertThat(stamp).isNotZero();
      create(state, 1001 + i, 100, new Random(2));
      lock.unlockWrite(stamp);
      network.send(otherLink, INFO);
      network.flushLinks();
      assertSame(other.readPacket(), INFO);
    }
    byte[] actual = slow.in().readNBytes(expected.length);
    assertThat(Arrays.equals(actual, expected)).isTrue();
    slow.packetsAgain();
    assertSame(slow.readPacket(), behind);
    assertThat(done.await(60, TimeUnit.SECONDS)).isTrue();
    assertThat(inbox.await(LearnerProgress.class).link()).isEqualTo(slowLink);
  }

  /** The replica sends heartbeats while it holds the tree's exclusive lock. */
  @Test
  void heartbeatsLeaveWithoutReadingASnapshot() throws Exception {
    TestNetwork network = leader();
    RawSocket joining = connect(network);
    long joiningLink = learner(joining);
    RawSocket other = connect(network);
    long otherLink = learner(other);
    StampedLock lock = new StampedLock();
    SnapshotStreamWriter writer = new SnapshotStreamWriter(tree(10, 10).beginSnapshot());
    network.sendSnapshot(joiningLink, writer, lock.asReadLock(), () -> {});

    long stamp = lock.writeLock();
    try {
      network.send(otherLink, INFO);
      network.flushHeartbeats();
      assertSame(other.readPacket(), INFO);
    } finally {
      lock.unlockWrite(stamp);
    }

    network.flushLinks();
    assertThat(joining.readPacket().is(QuorumPacketType.SNAP)).isTrue();
  }

  /** A backup or an older learner acknowledges nothing while it receives its history. */
  @Test
  void backlogThatMovesIsProgress() throws Exception {
    TestNetwork network = leader();
    RawSocket slow = opened(RawSocket.connectNarrow(network.quorumAddresses().get(0)));
    long link = learner(slow);
    QuorumPacket proposal = packet(QuorumPacketType.PROPOSAL, 1, 100_000);
    for (int i = 0; i < 100; i++) {
      network.send(link, proposal);
    }
    network.flushLinks();
    slow.readPacket();
    inbox.expectNothingMore();

    Await.until(
        "a report of progress",
        () -> {
          slow.readPacket();
          network.send(link, proposal);
          network.flushLinks();
          return inbox.has(new LearnerProgress(link, false));
        });
    assertThat(inbox.has(new LearnerProgress(link, true))).isFalse();
  }

  @Test
  void partOfALearnersPacketIsIncomingProgress() throws Exception {
    RawSocket slow = connect(leader());
    long link = learner(slow);
    ByteBuffer request =
        ByteBuffer.wrap(RawSocket.bytes(packet(QuorumPacketType.REQUEST, 1, 100_000)));

    Await.until(
        "a report of progress",
        () -> {
          slow.send(new byte[] {request.get()});
          return inbox.has(new LearnerProgress(link, true));
        });
  }

  @Test
  void snapshotForAClosedConnectionIsCancelled() throws Exception {
    TestNetwork network = leader();
    RawSocket slow = opened(RawSocket.connectNarrow(network.quorumAddresses().get(0)));
    long link = learner(slow);
    StateMachine state = tree(1000, 10_000);
    StampedLock lock = new StampedLock();
    CountDownLatch done = new CountDownLatch(2);
    network.sendSnapshot(
        link, new SnapshotStreamWriter(state.beginSnapshot()), lock.asReadLock(), done::countDown);
    network.flushLinks();
    slow.readPacket();
    slow.reset();
    inbox.await(LearnerClosed.class);
    // Only one snapshot at a time is possible, so the first must have ended.
    SnapshotStreamWriter second = new SnapshotStreamWriter(state.beginSnapshot());
    network.sendSnapshot(link, second, lock.asReadLock(), done::countDown);
    network.flushLinks();
    learner(connect(network));
    assertThat(second.write(new JuteWriter(), 100)).isFalse();
    assertThat(done.await(60, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void snapshotAndSurroundingPacketsAreReceived() throws Exception {
    ServerSocket listening = opened(Members.listen());
    TestNetwork network = start(new Members().with(1, listening.getLocalPort(), FreePorts.next()));
    network.connect(-1, 1);
    RawSocket leader = opened(RawSocket.accept(listening));
    inbox.expect(new LeaderConnected(-1));
    StateMachine state = tree(500, 1000);
    QuorumPacket snap = new QuorumPacket(QuorumPacketType.SNAP, 500);
    QuorumPacket behind = packet(QuorumPacketType.NEWLEADER, 0x100000000L, 10);
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.write(RawSocket.bytes(snap));
    all.write(stream(state));
    all.write(RawSocket.bytes(behind));
    leader.send(all.toByteArray());
    assertSame(inbox.next(LeaderPackets.class).packets().get(0), snap);
    LeaderSnapshot snapshot = inbox.await(LeaderSnapshot.class);
    assertThat(snapshot.link()).isEqualTo(-1);
    assertThat(snapshot.state().lastAppliedZxid()).isEqualTo(500);
    assertThat(snapshot.state().digest()).isEqualTo(state.digest());
    assertSame(inbox.next(LeaderPackets.class).packets().get(0), behind);
  }

  @Test
  void malformedSnapshotClosesTheConnection() throws Exception {
    ServerSocket listening = opened(Members.listen());
    TestNetwork network = start(new Members().with(1, listening.getLocalPort(), FreePorts.next()));
    network.connect(-1, 1);
    RawSocket leader = opened(RawSocket.accept(listening));
    inbox.expect(new LeaderConnected(-1));
    leader.send(new QuorumPacket(QuorumPacketType.SNAP, 500));
    leader.send(new byte[] {-1, -1, -1, -1, 0, 0, 0, 0});
    assertThat(inbox.await(LeaderClosed.class).why())
        .contains("malformed message: section=SESSION_COUNT");
    assertThat(leader.isHungUpOn()).isTrue();
  }

  @Test
  void sentSnapshotCanBeDecoded() {
    StateMachine state = tree(10, 10);
    byte[] bytes = stream(state);
    SnapshotStreamDecoder decoder =
        new SnapshotStreamDecoder(new Restore(Members.STATE, Notices.NONE), 1 << 20);
    assertThat(decoder.feed(bytes, 0, bytes.length)).isEqualTo(bytes.length);
  }
}
