package conclave.replica.session;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Acl;
import conclave.protocol.ConnectRequest;
import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.Extensions;
import conclave.protocol.Id;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.KeeperFlag;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.SessionPassword;
import conclave.protocol.status.ClientTie;
import conclave.replica.Answers;
import conclave.replica.Delivery;
import conclave.replica.Submission;
import conclave.replica.admission.TenantUsage;
import conclave.replica.admission.Tenants;
import conclave.state.Caller;
import conclave.state.ClientQuota;
import conclave.state.ClientQuotas;
import conclave.state.EventSink;
import conclave.state.SessionExpiry;
import conclave.state.WatchEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientSessionTest {
  private static final Request READ = new Request.Exists("/", false);
  private static final Request WRITE = new Request.SetData("/a", null, -1);

  private final FakeServer server = new FakeServer();
  private final RecordingLink link = new RecordingLink();
  private ClientSession session = newSession();

  private ClientSession newSession() {
    return new ClientSession(server, link, List.of(new Id("ip", "127.0.0.1")), true);
  }

  private void open() {
    openWith(link);
  }

  private static JuteReader handshake(long id) {
    JuteWriter frame = new JuteWriter();
    new ConnectRequest(0, 0, 10_000, id, SessionPassword.of(id), false).write(frame);
    return new JuteReader(frame.toByteArray());
  }

  private void openWith(RecordingLink of) {
    session.processFrame(handshake(0), 0);
    Submission create = next();
    Answers.create(create, new SessionExpiry(1000).add(7, 10_000, 0));
    deliver(create);
    of.news();
  }

  private Submission next() {
    return Objects.requireNonNull(server.submitted.poll(), "nothing was submitted");
  }

  private void deliver(Delivery delivery) {
    session.deliver(delivery);
    nextTurn();
  }

  private void nextTurn() {
    server.beginTurn();
    server.processDeliveries();
  }

  /** Opens another session, which becomes {@link #session}. */
  private RecordingLink openFrom(String address) {
    RecordingLink other = new RecordingLink();
    session = new ClientSession(server, other, List.of(new Id("ip", address)), true);
    openWith(other);
    return other;
  }

  private void answer(long zxid) {
    Submission submission = next();
    server.lastAppliedZxid = zxid;
    Answers.answer(submission, zxid, ErrorCode.OK);
    deliver(submission);
  }

  private Delivery event(long zxid) {
    return new Delivery.Event(
        session, new WatchEvent(EventType.NODE_DATA_CHANGED, "/a", zxid, Acl.OPEN));
  }

  @Test
  void aHandshakeThatOutlastsItsSessionIsClosedAndLogged() {
    server.answersUntilMs = 20_000;
    session.processFrame(handshake(0), 0);
    Submission create = next();
    Answers.create(create, new SessionExpiry(1000).add(7, 10_000, 0));
    server.nowNanos = 10_000_000_000L;

    deliver(create);

    assertThat(link.closed).isTrue();
    assertThat(link.news()).isEmpty();
    assertThat(link.closings).singleElement().asString().contains("session timeout");
  }

  @Test
  void eachChangeOfSyncLimitIsAnnouncedBeforeTheNextReply() {
    open();
    server.usesSyncLimit = true;
    session.request(1, new Request.GetData(Extensions.PATH, false), 0, 0);
    session.request(2, READ, 0, 0);
    assertThat(link.news()).containsExactly("syncLimit 1", "1@1", "2@1");

    session.request(3, WRITE, 0, 0);
    server.usesSyncLimit = false;
    answer(5);
    assertThat(link.news()).containsExactly("syncLimit 0", "3@5");

    server.usesSyncLimit = true;
    session.request(-2, new Request.Ping(), 0, 0);
    assertThat(link.news()).containsExactly("syncLimit 1", "-2@5");
  }

  @Test
  void clientsOfZooKeeperAndClickHouseGetNoNoticeAboutSyncLimit() {
    open();
    server.usesSyncLimit = true;
    session.request(1, READ, 0, 0);
    session.request(2, new Request.GetData(KeeperFlag.PATH, false), 0, 0);
    assertThat(link.news()).containsExactly("1@1", "2@1");
  }

  @Test
  void aStandaloneServerExtendsASessionThatIsLateButHasNotExpired() {
    open();
    server.nowNanos = 11_000_000_000L;
    session.touch();
    assertThat(session.isOpen()).isTrue();
  }

  @Test
  void aReadWaitsForTheWriteBeforeItAndEverythingBehindWaitsForTheRead() {
    open();
    session.request(1, WRITE, 0, 0);
    session.request(2, READ, 0, 0);
    session.request(3, WRITE, 0, 0);
    session.request(4, READ, 0, 0);
    assertThat(link.news()).isEmpty();
    assertThat(server.submitted).hasSize(1);
    answer(5);
    assertThat(link.news()).containsExactly("1@5", "2@5");
    answer(6);
    assertThat(link.news()).containsExactly("3@6", "4@6");
  }

  @Test
  void aChangeAppliedDuringAReadIsAnnouncedBeforeItIsShown() {
    open();
    server.betweenReadAndReply =
        () -> {
          server.lastAppliedZxid = 9;
          server.offer(event(9));
        };
    session.request(1, READ, 0, 0);
    assertThat(link.news()).containsExactly("event /a@9", "1@9");
  }

  @Test
  void aPingIsAnsweredAtOnceAndNeverAheadOfAReplyInProcess() {
    open();
    session.request(1, WRITE, 0, 0);
    server.lastAppliedZxid = 8;
    server.offer(event(8));
    session.request(-2, new Request.Ping(), 0, 0);
    assertThat(link.news()).containsExactly("event /a@8", "-2@1");
    answer(9);
    session.request(-2, new Request.Ping(), 0, 0);
    assertThat(link.news()).containsExactly("1@9", "-2@9");
  }

  @Test
  void anUnknownRequestEndsTheConnectionAfterTheRepliesBeforeIt() {
    open();
    session.request(1, WRITE, 0, 0);
    JuteWriter unknown = new JuteWriter();
    unknown.writeInt(2);
    unknown.writeInt(77);
    session.processFrame(new JuteReader(unknown.toByteArray()), 0);
    assertThat(link.closed).isFalse();
    assertThat(session.acceptsFrames()).isFalse();
    answer(5);
    assertThat(link.news()).containsExactly("1@5", "2@-1");
    assertThat(link.closed).isTrue();
  }

  @Test
  void clientsWithManyReadsLetOthersHaveTheirTurn() {
    open();
    ClientSession greedy = session;
    RecordingLink otherLink = openFrom("127.0.0.2");
    for (int xid = 1; xid <= 100; xid++) {
      greedy.request(xid, READ, 0, 0);
    }
    int inFirstTurn = link.news().size();
    assertThat(inFirstTurn).isBetween(1, 50);

    RecordingLink greedyLink = link;
    session.request(1, READ, 0, 0);
    nextTurn();
    nextTurn();
    assertThat(otherLink.news()).containsExactly("1@1");

    int answered = inFirstTurn + greedyLink.news().size();
    assertThat(answered).isLessThan(100);
    while (server.hasReady()) {
      nextTurn();
    }
    assertThat(answered + greedyLink.news().size()).isEqualTo(100);
    assertThat(greedy.acceptsFrames()).isTrue();
  }

  @Test
  void aLostWriteAndAMovedSessionEndTheConnectionWithoutAReply() {
    open();
    session.request(1, WRITE, 0, 0);
    Submission lost = next();
    Answers.lose(lost);
    deliver(lost);
    assertThat(link.closed).isTrue();

    link.closed = false;
    session = newSession();
    open();
    session.request(1, WRITE, 0, 0);
    Submission moved = next();
    Answers.answer(moved, 5, ErrorCode.SESSION_MOVED);
    deliver(moved);
    assertThat(link.closed).isTrue();
    assertThat(link.news()).isEmpty();
  }

  @Test
  void writesSentBeforeDisconnectingAreExecuted() {
    open();
    session.request(1, WRITE, 0, 0);
    session.request(2, READ, 0, 0);
    session.request(3, WRITE, 0, 0);
    link.onResume =
        () -> {
          session.request(4, READ, 0, 0);
          session.request(5, new Request.CloseSession(), 0, 0);
        };
    session.disconnected();
    assertThat(server.submitted)
        .extracting(submission -> submission.caller().cxid())
        .containsExactly(1, 3, 5);
    assertThat(server.detached).containsExactly(session);
  }

  @Test
  void aClientIsNotReadWhileTooManyRequestsAreInProcess() {
    server.settings = FakeServer.settings(2, Long.MAX_VALUE);
    session = newSession();
    open();
    for (int xid = 1; xid <= 3; xid++) {
      assertThat(session.acceptsFrames()).isTrue();
      session.request(xid, WRITE, 0, 0);
    }
    assertThat(session.acceptsFrames()).isFalse();
    answer(5);
    assertThat(session.acceptsFrames()).isFalse();
    int before = link.resumed;
    answer(6);
    assertThat(session.acceptsFrames()).isTrue();
    assertThat(link.resumed).isGreaterThan(before);
  }

  @Test
  void everyCountedRequestIsReleasedOnce() {
    server.settings = FakeServer.settings(1000, 10_000);
    session = newSession();
    open();
    session.request(1, WRITE, 6_000, 6_000);
    session.request(2, READ, 5_000, 5_000);
    assertThat(session.acceptsFrames()).isFalse();
    answer(5);
    assertThat(session.acceptsFrames()).isTrue();
    session.request(3, READ, 700, 700);
    session.request(4, WRITE, 80, 80);
    session.request(5, READ, 9, 9);
    session.disconnected();
    Submission last = next();
    Answers.answer(last, 6, ErrorCode.OK);
    deliver(last);
    assertThat(link.released).isEqualTo(11_789);
    assertThat(session.requestBytes()).isZero();
  }

  @Test
  void onlyAClientThatMayReadTheZnodeLearnsOfItsEvents() {
    open();
    List<Acl> acl = List.of(new Acl(Acl.ALL, new Id("digest", "ann:x")));
    WatchEvent event = new WatchEvent(EventType.NODE_DATA_CHANGED, "/a", 5, acl);
    deliver(new Delivery.Event(session, event));
    assertThat(link.news()).isEmpty();
    session.authenticated(List.of(new Id("digest", "ann:x")), true);
    deliver(new Delivery.Event(session, event));
    assertThat(link.news()).containsExactly("event /a@5");
  }

  @Test
  void aTurnEndsOnlyWhenTheEventLoopHasLookedAtItsSockets() {
    open();
    for (int xid = 1; xid <= 100; xid++) {
      session.request(xid, READ, 0, 0);
    }
    link.news();
    server.processDeliveries();
    assertThat(link.news()).isEmpty();
    nextTurn();
    assertThat(link.news()).isNotEmpty();
  }

  @Test
  void connectionsThatEndTogetherAreClosedInTurns() {
    List<ClientSession> crowd = new ArrayList<>();
    List<RecordingLink> links = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      links.add(openFrom("127.0.1.1"));
      crowd.add(session);
    }
    RecordingLink calm = openFrom("127.0.0.2");
    crowd.forEach(ClientSession::inputEnded);
    session.request(1, READ, 0, 0);
    nextTurn();
    assertThat(calm.news()).containsExactly("1@1");
    assertThat(links).filteredOn(each -> each.closed).hasSizeLessThan(3);
    while (server.hasReady()) {
      nextTurn();
    }
    assertThat(links).allMatch(each -> each.closed);
  }

  @Test
  void onlyTenantsAboveTheAverageAreThrottledUntilTwiceTheLimit() {
    server.settings = FakeServer.settings(10, Long.MAX_VALUE);
    List<ClientSession> calm = new ArrayList<>();
    for (int i = 0; i < 11; i++) {
      openFrom("127.0.1." + i);
      calm.add(session);
    }
    openFrom("127.0.0.2");
    for (int xid = 1; xid <= 11; xid++) {
      session.request(xid, WRITE, 0, 0);
    }
    calm.forEach(each -> each.request(1, WRITE, 0, 0));
    assertThat(session.isThrottled()).isTrue();
    assertThat(calm.subList(0, 10)).noneMatch(ClientSession::isThrottled);
    assertThat(calm.get(10).isThrottled()).isTrue();
  }

  @Test
  void smallTenantsDoNotStarveAThrottledOne() {
    server.settings = FakeServer.settings(10, Long.MAX_VALUE);
    open();
    ClientSession large = session;
    openFrom("127.0.0.2");
    for (int xid = 1; xid <= 11; xid++) {
      large.request(xid, WRITE, 0, 0);
    }
    answer(5);
    for (int xid = 1; xid <= 11; xid++) {
      answer(5);
      session.request(xid, WRITE, 0, 0);
      assertThat(server.inFlight()).isGreaterThan(5);
    }
    assertThat(large.isThrottled()).isFalse();
  }

  @Test
  void newSessionsBeyondTheirRateAreRefused() {
    server.updateQuotas(ClientQuotas.of(Map.of("default", new ClientQuota(-1, -1, -1, -1, 5, -1))));
    for (int second = 0; second < 2; second++) {
      for (int i = 0; i < 20; i++) {
        newSession().processFrame(handshake(0), 0);
      }
      assertThat(server.submitted).hasSizeBetween(5, 6);
      server.submitted.clear();
      newSession().processFrame(handshake(7), 0);
      assertThat(next().isRenewal()).isTrue();
      server.nowNanos += 1_000_000_000;
    }
  }

  private TenantUsage usage(String tenant) {
    Map<String, TenantUsage> all = new HashMap<>();
    server.tenants().addTo(all);
    return all.getOrDefault(tenant, TenantUsage.NONE);
  }

  @Test
  void theUseOfClientsWithOneAddressIsSummedUp() {
    open();
    ClientSession first = session;
    openFrom("127.0.0.1");
    session.bytesReceived(40);
    session.request(1, new Request.Exists("/x", true), 0, 0);
    first.bytesReceived(60);
    first.request(1, WRITE, 0, 0);
    answer(5);

    TenantUsage use = usage("127.0.0.1");
    assertThat(use.operations()).isEqualTo(4);
    assertThat(use.receivedBytes()).isEqualTo(100);
    assertThat(use.sentBytes()).isPositive();
    assertThat(use.connections()).isEqualTo(2);
    assertThat(use.sessions()).isEqualTo(2);
    assertThat(use.watches()).isEqualTo(1);

    session.disconnected();
    first.disconnected();
    session.disconnected();
    assertThat(usage("127.0.0.1").since(use)).isEqualTo(TenantUsage.NONE);
  }

  @Test
  void timeInWhichRequestsWaitIsCounted() {
    server.settings = FakeServer.settings(1, Long.MAX_VALUE);
    open();
    session.request(1, WRITE, 0, 0);
    session.request(2, WRITE, 0, 0);
    assertThat(session.isThrottled()).isTrue();
    server.nowNanos = 70_000_000;
    answer(5);
    answer(6);
    assertThat(usage("127.0.0.1").waitedMs()).isEqualTo(70);
  }

  @Test
  void idleTenantsAreForgotten() {
    for (int i = 0; i < 2 * Tenants.MOST_IDLE; i++) {
      new ClientSession(server, link, List.of(new Id("ip", "client" + i)), true).disconnected();
    }
    Map<String, TenantUsage> all = new HashMap<>();
    server.tenants().addTo(all);
    all.remove("127.0.0.1");
    assertThat(all.size()).isEqualTo(Tenants.MOST_IDLE);
  }

  private void limit(String name, ClientQuota quota) {
    server.updateQuotas(ClientQuotas.of(Map.of(name, quota)));
    session.updateTenant();
  }

  private int answeredWithin(int seconds) {
    int before = server.submitted.size();
    for (int i = 0; i < 100 * seconds; i++) {
      server.nowNanos += 10_000_000;
      session.touch();
      server.checkTimedWaits();
      nextTurn();
    }
    return server.submitted.size() - before;
  }

  @Test
  void requestsBeyondTheQuotaWaitAndHeartbeatsDoNot() {
    open();
    limit("default", new ClientQuota(10, -1, -1, -1));
    // node-zookeeper-client begins with xid 0.
    for (int xid = 0; xid < 200; xid++) {
      session.request(xid, WRITE, 0, 0);
    }
    assertThat(server.submitted).hasSizeBetween(10, 12);
    session.request(-2, new Request.Ping(), 0, 0);
    assertThat(link.news()).hasSize(1);
    assertThat(answeredWithin(10)).isBetween(98, 102);
    assertThat(usage("127.0.0.1").quotaMs()).isBetween(9_000L, 10_100L);

    server.updateQuotas(ClientQuotas.of(Map.of()));
    while (!server.submitted.isEmpty()) {
      answer(5);
    }
    session.updateTenant();
    answeredWithin(1);
    assertThat(session.outstanding()).isEqualTo(200 - link.news().size());
  }

  @Test
  void pipelinedRequestsKeepToTheRateOfBytes() {
    open();
    limit("default", new ClientQuota(-1, 1000, -1, -1));
    session.bytesReceived(100_000);
    for (int xid = 1; xid <= 200; xid++) {
      session.request(xid, WRITE, 500, 500);
    }
    assertThat(answeredWithin(20)).isBetween(38, 42);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowedRequestsOfASilentClientContinueOnlyTowardsItsCloseSession(boolean closes) {
    open();
    limit("default", new ClientQuota(10, -1, -1, -1));
    for (int xid = 1; xid <= 200; xid++) {
      session.request(xid, WRITE, 0, 0);
    }
    if (closes) {
      session.request(201, new Request.CloseSession(), 0, 0);
    }
    server.nowNanos += session.timeoutMs() / 2 * 1_000_000L;
    int before = server.submitted.size();
    server.checkTimedWaits();
    nextTurn();
    assertThat(server.submitted.size() > before).isEqualTo(closes);
    assertThat(session.silentMs() == 0).isEqualTo(closes);

    session.disconnected();
    assertThat(server.submitted).hasSizeLessThan(30);
  }

  @Test
  void disconnectingDoesNotBypassTheQuota() {
    open();
    limit("default", new ClientQuota(10, -1, -1, -1));
    for (int xid = 1; xid <= 200; xid++) {
      session.request(xid, WRITE, 1, 1);
    }
    session.request(201, new Request.CloseSession(), 0, 0);
    int within = server.submitted.size();
    session.disconnected();
    assertThat(server.submitted).hasSize(within + 1);
    assertThat(server.submitted.getLast().request()).isInstanceOf(Request.CloseSession.class);
    assertThat(link.released).isEqualTo(200 - within);
  }

  @Test
  void aLargeRequestDelaysTheNextOneForSomeSeconds() {
    open();
    limit("ip:127.0.0.1", new ClientQuota(-1, 1000, -1, -1));
    session.request(1, WRITE, 1_000_000, 1_000_000);
    session.request(2, WRITE, 0, 0);
    assertThat(server.submitted).hasSize(1);
    assertThat(answeredWithin(4)).isZero();
    assertThat(answeredWithin(2)).isEqualTo(1);
  }

  @Test
  void theTenantChangesOnlyWhileNoRequestIsInProcess() {
    open();
    session.request(1, WRITE, 0, 0);
    limit("/a", new ClientQuota(10, -1, -1, 7));
    session.request(2, WRITE, 0, 0);
    assertThat(session.tenantKey()).isEqualTo("127.0.0.1");
    answer(5);
    answer(6);
    session.updateTenant();
    session.request(3, new Request.Exists("/a/b", true), 0, 0);
    assertThat(session.tenantKey()).isEqualTo("/a");
    assertThat(usage("/a").sessions()).isEqualTo(1);
    assertThat(usage("/a").watches()).isEqualTo(1);
    assertThat(usage("127.0.0.1").connections()).isZero();

    limit("ip:127.0.0.0/8", new ClientQuota(10, -1, -1, 7));
    assertThat(usage("ip:127.0.0.0/8").watches()).isEqualTo(1);
    assertThat(usage("/a").watches()).isZero();
    session.disconnected();
    assertThat(usage("ip:127.0.0.0/8").watches()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"/a", "digest:ann:hash"})
  void sessionBeyondTheLimitEndsWhenItsTenantIsKnown(String name) {
    server.updateQuotas(ClientQuotas.of(Map.of(name, new ClientQuota(-1, -1, 2, -1))));
    List<Request> submitted = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      openFrom("127.0.0.1");
      session.request(1, new Request.Sync("/"), 0, 0);
      answer(5);
      session.authenticated(List.of(new Id("ip", "127.0.0.1"), new Id("digest", "ann:hash")), true);
      session.request(2, WRITE, 0, 0);
      submitted.add(next().request());
    }

    assertThat(submitted).containsExactly(WRITE, WRITE, new Request.CloseSession());
    assertThat(server.submitted).isEmpty();
    assertThat(usage(name).refusals()).isEqualTo(1);
  }

  @Test
  void onlyTheFirstPathCountsAlsoAfterAChange() {
    open();
    session.request(1, new Request.Exists("/svc/b/x", false), 0, 0);
    limit("/svc/a", new ClientQuota(10, -1, -1, -1));
    session.request(2, new Request.Exists("/svc/a", false), 0, 0);
    assertThat(session.tenantKey()).isEqualTo("127.0.0.1");

    limit("/svc/b", new ClientQuota(10, -1, -1, -1));
    assertThat(session.tenantKey()).isEqualTo("/svc/b");
  }

  @Test
  void ancestorOfANewTenantLetsTheNextPathDecide() {
    open();
    session.request(1, new Request.Exists("/svc", false), 0, 0);
    limit("/svc/a", new ClientQuota(10, -1, -1, -1));
    session.request(2, new Request.Exists("/svc/a/x", false), 0, 0);

    assertThat(session.tenantKey()).isEqualTo("/svc/a");
  }

  @Test
  void newLimitEndsNoSessionThatExists() {
    List<ClientSession> all = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      openFrom("127.0.0.1");
      all.add(session);
    }
    server.updateQuotas(ClientQuotas.of(Map.of("/a", new ClientQuota(-1, -1, 1, -1))));

    all.forEach(each -> each.request(1, WRITE, 0, 0));

    assertThat(server.submitted)
        .extracting(Submission::request)
        .containsExactly(WRITE, WRITE, WRITE);
    assertThat(usage("/a").sessions()).isEqualTo(3);
  }

  @Test
  void newQuotaReachesAClientThatAlwaysHasWritesInFlight() {
    open();
    session.request(1, WRITE, 0, 0);
    limit("default", new ClientQuota(10, -1, -1, -1));
    for (int xid = 2; xid < 200; xid++) {
      session.request(xid, WRITE, 0, 0);
    }
    answer(5);
    assertThat(server.submitted).hasSizeBetween(10, 12);
  }

  @Test
  void floodOfPingsWaitsForTheNextTurnAndASinglePingDoesNot() {
    RecordingLink calm = openFrom("127.0.0.2");
    ClientSession calmSession = session;
    openFrom("127.0.0.3");
    int pings = 0;
    for (; pings < 1000 && session.acceptsFrames(); pings++) {
      session.request(-2, new Request.Ping(), 0, 0);
    }
    assertThat(pings).isLessThan(50);

    calmSession.request(-2, new Request.Ping(), 0, 0);
    assertThat(calm.news()).hasSize(1);
    assertThat(calmSession.acceptsFrames()).isTrue();
    nextTurn();
    assertThat(session.acceptsFrames()).isTrue();
  }

  @Test
  void floodOfAuthenticationsWaitsForTheNextTurn() {
    open();
    JuteWriter frame = new JuteWriter();
    frame.writeInt(-4);
    frame.writeInt(OpCode.AUTH.code());
    new Request.Auth(0, "digest", new byte[] {'a', ':', 'b'}).write(frame);
    int frames = 0;
    for (; frames < 1000 && session.acceptsFrames(); frames++) {
      session.processFrame(new JuteReader(frame.toByteArray()), 0);
    }
    assertThat(frames).isBetween(32, 50);

    nextTurn();
    assertThat(session.acceptsFrames()).isTrue();
  }

  @Test
  void getEphemeralsCountsAllEphemeralsTowardsTheTurn() {
    open();
    execute(new Request.CreateSession(10_000), 1);
    for (int zxid = 2; zxid < 100; zxid++) {
      execute(new Request.Create(OpCode.CREATE, "/e" + zxid, null, Acl.OPEN, 1, -1), zxid);
    }
    session.request(1, new Request.GetEphemerals("/none"), 0, 0);
    session.request(2, new Request.GetEphemerals("/none"), 0, 0);
    assertThat(link.news()).containsExactly("1@1");

    nextTurn();
    assertThat(link.news()).containsExactly("2@1");
  }

  private void execute(Request request, long zxid) {
    Caller caller = new Caller(session.sessionId(), 0, session.ids());
    server.state.apply(server.state.prepare(request, caller, zxid, 0), EventSink.NONE);
  }

  @Test
  void backlogOfEventsDelaysReadsButNotPings() {
    open();
    server.betweenReadAndReply =
        () -> {
          for (int zxid = 2; zxid <= 1000; zxid++) {
            session.deliver(event(zxid));
          }
          server.lastAppliedZxid = 1000;
        };
    session.request(1, READ, 0, 0);
    session.request(-2, new Request.Ping(), 0, 0);
    assertThat(link.sent).hasSizeLessThan(100).endsWith("-2@1");

    while (server.hasReady()) {
      nextTurn();
    }
    assertThat(link.sent).hasSize(1001).endsWith("event /a@1000", "1@1000");
  }

  @Test
  void tenantWhoseWritesCauseManyEventsHasFewInFlight() {
    open();
    session.request(1, WRITE, 0, 0);
    Answers.fired(server.submitted.element(), 20);
    answer(5);
    for (int xid = 2; xid < 100; xid++) {
      session.request(xid, WRITE, 0, 0);
    }
    assertThat(server.submitted).hasSize(4);

    while (!server.submitted.isEmpty()) {
      answer(6);
    }
    assertThat(link.news()).hasSize(99);
  }

  private void pause() {
    open();
    server.sessions.add(session);
    deliver(Delivery.Pause.BEGIN);
  }

  @Test
  void nothingIsReadOrSentDuringAnElection() {
    pause();
    deliver(event(2));
    assertThat(session.acceptsFrames()).isFalse();
    assertThat(link.news()).isEmpty();

    deliver(Delivery.Pause.RESUME);

    assertThat(session.acceptsFrames()).isTrue();
    assertThat(link.news()).containsExactly("event /a@2");
  }

  @Test
  void anElectionPauseLastsAThirdOfTheSessionTimeoutAtMost() {
    pause();
    server.nowNanos = 3_332_000_000L;
    server.checkTimedWaits();
    assertThat(link.closed).isFalse();

    server.nowNanos = 3_333_000_000L;
    server.checkTimedWaits();
    assertThat(link.closed).isTrue();
  }

  @Test
  void aHandshakeWaitsForAnElection() {
    deliver(Delivery.Pause.BEGIN);
    session.processFrame(handshake(0), 0);
    assertThat(server.submitted).isEmpty();

    deliver(Delivery.Pause.RESUME);

    assertThat(next().request()).isEqualTo(new Request.CreateSession(10_000));
  }

  @Test
  void aReleasedClientGetsItsAnswersFirst() {
    open();
    session.request(1, WRITE, 0, 0);
    session.request(2, READ, 0, 0);
    session.request(3, WRITE, 0, 0);
    session.release(Set.of(ClientTie.LOCAL_SESSION));
    nextTurn();
    assertThat(session.acceptsFrames()).isFalse();
    answer(2);
    assertThat(link.closed).isFalse();
    answer(3);
    assertThat(link.news()).containsExactly("1@2", "2@2", "3@3");
    assertThat(link.closed).isTrue();
  }

  @Test
  void aClientThatGetsATieWhileItIsReleasedStays() {
    open();
    session.request(1, WRITE, 0, 0);
    session.release(Set.of(ClientTie.LOCAL_SESSION));
    session.request(2, new Request.GetData(KeeperFlag.PATH, false), 0, 0);
    answer(2);
    assertThat(link.closed).isFalse();
    assertThat(session.acceptsFrames()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true"})
  void turnIsInterruptedOnlyIfDeliveriesAreLeft(int beyondTheTurn, boolean isInterrupted) {
    open();
    for (int i = 0; i < server.eventsPerTurn() + beyondTheTurn; i++) {
      session.deliver(event(2));
    }
    assertThat(server.drain()).isEqualTo(!isInterrupted);
  }

  @Test
  void deliveriesThatAnElectionHoldsBackNeedNoFurtherTurn() {
    open();
    server.offer(Delivery.Pause.BEGIN);
    session.deliver(event(2));
    for (int i = 0; i <= server.eventsPerTurn(); i++) {
      session.deliver(new Delivery.Close(session));
    }
    assertThat(server.drain()).isTrue();
  }

  @Test
  void eventsThatAnElectionHasHeldBackTakeSeveralTurns() {
    open();
    server.offer(Delivery.Pause.BEGIN);
    for (int i = 0; i < server.eventsPerTurn() + 2; i++) {
      session.deliver(event(2));
    }
    server.offer(Delivery.Pause.RESUME);
    assertThat(server.drain()).isFalse();
    assertThat(server.drain()).isTrue();
  }
}
