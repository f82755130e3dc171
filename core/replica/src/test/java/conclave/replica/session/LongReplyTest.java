package conclave.replica.session;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Acl;
import conclave.protocol.BigEndian;
import conclave.protocol.ChildFilter;
import conclave.protocol.ConnectRequest;
import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.Id;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.protocol.SessionPassword;
import conclave.protocol.Xid;
import conclave.replica.Answers;
import conclave.replica.Submission;
import conclave.replica.admission.Admission;
import conclave.replica.admission.ConnectionThrottle;
import conclave.replica.admission.MemoryBudget;
import conclave.replica.admission.ServerLimits;
import conclave.state.Caller;
import conclave.state.EventSink;
import conclave.state.SessionExpiry;
import conclave.state.WatchEvent;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LongReplyTest {
  private static final int UNREAD_BYTES = 8_000;
  private static final int TIMEOUT_MS = 10_000;
  private static final Request LIST = new Request.GetChildren(OpCode.GET_CHILDREN, "/a", false);
  private static final Request SMALL = new Request.Exists("/", false);

  private final FakeServer server = new FakeServer();
  private long zxid;

  private final class Reader {
    final RecordingLink link = new RecordingLink();
    final ClientSession session =
        new ClientSession(server, link, List.of(new Id("ip", "127.0.0.1")), true);

    Reader() {
      JuteWriter frame = new JuteWriter();
      new ConnectRequest(0, 0, TIMEOUT_MS, 0, SessionPassword.of(0), false).write(frame);
      session.processFrame(new JuteReader(frame.toByteArray()), 0);
      Submission create = server.submitted.remove();
      Answers.create(create, new SessionExpiry(1000).add(7, TIMEOUT_MS, 0));
      session.deliver(create);
      settle();
      link.news();
      link.backsUpAfterPiece = true;
    }

    Reader ask(int xid, Request request) {
      session.request(xid, request, 0, 0);
      settle();
      return this;
    }

    List<String> readAll() {
      link.backsUpAfterPiece = false;
      link.backedUp = false;
      server.ready(session);
      settle();
      return link.news();
    }

    int error() {
      return BigEndian.getInt(link.lastReply, 16);
    }
  }

  @BeforeEach
  void limitMemory() {
    server.admission =
        new Admission(
            ServerLimits.of(ConnectionThrottle.Settings.OFF, UNREAD_BYTES),
            new MemoryBudget(8 * UNREAD_BYTES),
            () -> 0);
    write(new Request.CreateSession(TIMEOUT_MS));
    create("/a", 0, Acl.OPEN);
  }

  private void settle() {
    server.checkTimedWaits();
    do {
      server.beginTurn();
      server.processDeliveries();
    } while (server.hasReady());
    server.beginTurn();
  }

  private void write(Request request) {
    server.state.apply(
        server.state.prepare(request, new Caller(7, 0, List.of()), ++zxid, 0), EventSink.NONE);
  }

  private void create(String path, int dataBytes, List<Acl> acl) {
    write(new Request.Create(OpCode.CREATE, path, new byte[dataBytes], acl, 0, 0));
  }

  private void fill(int children, int dataBytes) {
    IntStream.range(0, children).forEach(i -> create("/a/" + i, dataBytes, Acl.OPEN));
  }

  private static Request withData(boolean watch) {
    return new Request.FilteredList(
        OpCode.LIST_WITH_DATA, "/a", watch, ChildFilter.ALL, false, true);
  }

  @Test
  void eventsAndRepliesWaitBehindThePieces() {
    fill(1000, 0);
    Reader slow = new Reader().ask(1, LIST);
    slow.session.notify(new WatchEvent(EventType.NODE_DELETED, "/b", 2, Acl.OPEN));
    slow.session.replyToAuthentication(-4, ErrorCode.OK, Reply.NOTHING);
    assertThat(slow.link.pieces.length()).isBetween(1, 2 * FakeServer.PIECE_BYTES);
    assertThat(slow.session.acceptsFrames()).isFalse();
    assertThat(slow.readAll()).containsExactly("1@1", "event /b@2", "-4@0");
    assertThat(server.admission.unread().bytes()).isZero();
    assertThat(server.hasTimedWaits()).isFalse();
  }

  @Test
  void longReadsWaitForMemoryInTurnWhileSmallOnesPass() {
    fill(1000, 0);
    Reader first = new Reader().ask(1, LIST);
    Reader second = new Reader().ask(1, LIST).ask(2, SMALL).ask(Xid.PING, new Request.Ping());
    assertThat(second.readAll()).containsExactly("-2@1");
    assertThat(new Reader().ask(1, SMALL).readAll()).containsExactly("1@1");
    first.readAll();
    first.link.backsUpAfterPiece = true;
    first.ask(2, LIST);
    assertThat(second.readAll()).containsExactly("1@1", "2@1");
    assertThat(first.readAll()).containsExactly("2@1");
  }

  @Test
  void disconnectedClientsFreeTheirMemoryAndTheirPlace() {
    fill(1000, 0);
    List<Reader> earlier = List.of(new Reader().ask(1, LIST), new Reader().ask(1, LIST));
    Reader last = new Reader().ask(1, LIST);
    earlier.forEach(each -> each.session.disconnected());
    assertThat(last.readAll()).containsExactly("1@1");
    assertThat(server.admission.unread().bytes()).isZero();
  }

  @Test
  void readIsRefusedAfterWaitingForASessionTimeout() {
    fill(1000, 0);
    new Reader().ask(1, LIST);
    Reader late = new Reader().ask(1, LIST);
    server.nowNanos += (TIMEOUT_MS + 1) * 1_000_000L;
    assertThat(late.readAll()).containsExactly("1@1");
    assertThat(late.error()).isEqualTo(ErrorCode.THROTTLED_OP.code());
    assertThat(late.link.closed).isFalse();
  }

  @Test
  void readThatCanNeverFitIsRefusedWithoutItsWatch() {
    fill(1000, 0);
    Reader reader = new Reader().ask(1, withData(true));
    assertThat(reader.error()).isEqualTo(ErrorCode.MARSHALLING_ERROR.code());
    assertThat(server.watches.isEmpty()).isTrue();
    assertThat(reader.ask(2, LIST).readAll()).containsExactly("1@1", "2@1");
  }

  @Test
  void childrenThatAFilterLeavesOutNeedNoMemoryForTheirData() {
    fill(1600, 0);
    Reader reader =
        new Reader()
            .ask(
                1,
                new Request.FilteredList(
                    OpCode.LIST_WITH_DATA, "/a", false, ChildFilter.EPHEMERAL, true, true));
    assertThat(reader.readAll()).containsExactly("1@1");
    assertThat(reader.error()).isZero();
  }

  @Test
  void replyThatIsTooLongSetsNoWatch() {
    fill(70, 1_000_000);
    assertThat(new Reader().ask(1, withData(true)).error())
        .isEqualTo(ErrorCode.MARSHALLING_ERROR.code());
    assertThat(server.watches.isEmpty()).isTrue();
  }

  @Test
  void onlyChangesOfItsOwnZnodesCostASlowReaderItsConnection() {
    fill(10, 100_000);
    create("/other", 1_000_000, Acl.OPEN);
    Reader slow = new Reader().ask(1, withData(false));
    write(new Request.Delete("/other", -1));
    settle();
    assertThat(slow.link.closed).isFalse();
    IntStream.range(0, 10).forEach(i -> write(new Request.SetData("/a/" + i, null, -1)));
    settle();
    assertThat(slow.link.closed).isTrue();
  }

  @Test
  void namesOfDeletedZnodesAreEncodedToFreeTheirData() {
    fill(200, 10_000);
    Reader slow = new Reader().ask(1, LIST);
    IntStream.range(0, 200).forEach(i -> write(new Request.Delete("/a/" + i, -1)));
    settle();
    assertThat(slow.link.news()).containsExactly("1@1");
    assertThat(slow.link.closed).isFalse();
  }
}
