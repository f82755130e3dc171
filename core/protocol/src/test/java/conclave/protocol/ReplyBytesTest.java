package conclave.protocol;

import static conclave.protocol.ApacheJute.ACL;
import static conclave.protocol.ApacheJute.APACHE_ACL;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.jute.Record;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.SetACLResponse;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SetSASLResponse;
import org.apache.zookeeper.proto.SyncResponse;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares replies with ZooKeeper's own records. */
class ReplyBytesTest {
  private static final byte[] DATA = {1, 0, -1, 66};
  private static final byte[] PASSWORD = new byte[SessionPassword.LENGTH];
  private static final Stat STAT = new Stat(1L << 40, 2, 3, 4, 5, 6, -7, 8L << 56, 9, 10, 11);
  private static final org.apache.zookeeper.data.Stat APACHE_STAT =
      new org.apache.zookeeper.data.Stat(1L << 40, 2, 3, 4, 5, 6, -7, 8L << 56, 9, 10, 11);

  static Stream<Arguments> replies() {
    return Stream.of(
        Arguments.of(OpCode.CREATE, new Reply.OfPath("/ü"), new CreateResponse("/ü")),
        Arguments.of(OpCode.SYNC, new Reply.OfPath("/a"), new SyncResponse("/a")),
        Arguments.of(
            OpCode.CREATE2,
            new Reply.OfPathAndStat("/a", STAT),
            new Create2Response("/a", APACHE_STAT)),
        Arguments.of(OpCode.EXISTS, new Reply.OfStat(STAT), new ExistsResponse(APACHE_STAT)),
        Arguments.of(OpCode.SET_DATA, new Reply.OfStat(STAT), new SetDataResponse(APACHE_STAT)),
        Arguments.of(OpCode.SET_ACL, new Reply.OfStat(STAT), new SetACLResponse(APACHE_STAT)),
        Arguments.of(
            OpCode.GET_DATA, new Reply.OfData(DATA, STAT), new GetDataResponse(DATA, APACHE_STAT)),
        Arguments.of(
            OpCode.RECONFIG, new Reply.OfData(null, STAT), new GetDataResponse(null, APACHE_STAT)),
        Arguments.of(
            OpCode.GET_ACL,
            new Reply.OfAcl(ACL, STAT),
            new GetACLResponse(APACHE_ACL, APACHE_STAT)),
        Arguments.of(
            OpCode.GET_CHILDREN,
            new Reply.OfNames(List.of("a", "語")),
            new GetChildrenResponse(List.of("a", "語"))),
        Arguments.of(
            OpCode.GET_EPHEMERALS,
            new Reply.OfNames(List.of()),
            new GetEphemeralsResponse(List.of())),
        Arguments.of(
            OpCode.GET_CHILDREN2,
            new Reply.OfNamesAndStat(List.of("a"), STAT),
            new GetChildren2Response(List.of("a"), APACHE_STAT)),
        Arguments.of(
            OpCode.GET_ALL_CHILDREN_NUMBER,
            new Reply.OfNumber(70_000),
            new GetAllChildrenNumberResponse(70_000)),
        Arguments.of(OpCode.ADD_WATCH, new Reply.OfNumber(0), new ErrorResponse(0)),
        Arguments.of(
            OpCode.WHO_AM_I,
            new Reply.OfClients(List.of(new ClientInfo("digest", "bob"))),
            new WhoAmIResponse(List.of(new org.apache.zookeeper.data.ClientInfo("digest", "bob")))),
        Arguments.of(OpCode.SASL, new Reply.OfToken(DATA), new SetSASLResponse(DATA)),
        Arguments.of(OpCode.SASL, new Reply.OfToken(null), new SetSASLResponse(null)),
        Arguments.of(
            OpCode.MULTI,
            new Reply.OfMulti(
                List.of(
                    done(OpCode.CREATE, new Reply.OfPath("/a")),
                    done(OpCode.CREATE2, new Reply.OfPathAndStat("/b", STAT)),
                    done(OpCode.DELETE, Reply.NOTHING),
                    done(OpCode.SET_DATA, new Reply.OfStat(STAT)),
                    done(OpCode.CHECK, Reply.NOTHING))),
            multi(
                new OpResult.CreateResult("/a"),
                new OpResult.CreateResult("/b", APACHE_STAT),
                new OpResult.DeleteResult(),
                new OpResult.SetDataResult(APACHE_STAT),
                new OpResult.CheckResult())),
        Arguments.of(
            OpCode.MULTI,
            new Reply.OfMulti(
                List.of(
                    Reply.OpResult.refused(ErrorCode.OK),
                    Reply.OpResult.refused(ErrorCode.NO_NODE),
                    Reply.OpResult.refused(ErrorCode.RUNTIME_INCONSISTENCY))),
            multi(
                new OpResult.ErrorResult(0),
                new OpResult.ErrorResult(-101),
                new OpResult.ErrorResult(-2))),
        Arguments.of(
            OpCode.MULTI_READ,
            new Reply.OfMulti(
                List.of(
                    done(OpCode.GET_DATA, new Reply.OfData(DATA, STAT)),
                    done(OpCode.GET_CHILDREN, new Reply.OfNames(List.of("x"))),
                    Reply.OpResult.refused(ErrorCode.NO_AUTH))),
            multi(
                new OpResult.GetDataResult(DATA, APACHE_STAT),
                new OpResult.GetChildrenResult(List.of("x")),
                new OpResult.ErrorResult(-102))));
  }

  private static Reply.OpResult done(OpCode op, Reply reply) {
    return new Reply.OpResult(op, ErrorCode.OK, reply);
  }

  private static MultiResponse multi(OpResult... results) {
    MultiResponse response = new MultiResponse();
    Arrays.stream(results).forEach(response::add);
    return response;
  }

  @ParameterizedTest
  @MethodSource("replies")
  void repliesMatchZooKeepersEncoding(OpCode op, Reply ours, Record apaches) {
    check(ours, ours::write, in -> Reply.read(op, in), apaches);
  }

  /** Fails if the cases above lack a kind of reply; {@link Reply.Nothing} has no bytes. */
  @Test
  void everyKindOfReplyIsTested() {
    // Without Nothing, and the three kinds of ExtensionBytesTest.

    assertThat(replies().map(arguments -> arguments.get()[1].getClass()).distinct())
        .hasSize(Reply.class.getPermittedSubclasses().length - 4);
  }

  @Test
  void headersAndEventsMatchZooKeepersEncoding() {
    ReplyHeader header = new ReplyHeader(-1, 5L << 32, -112);
    check(
        header,
        header::write,
        ReplyHeader::read,
        new org.apache.zookeeper.proto.ReplyHeader(-1, 5L << 32, -112));
    check(STAT, STAT::write, Stat::read, APACHE_STAT);
    WatcherEvent event = new WatcherEvent(3, 3, "/a/ü");
    check(
        event,
        event::write,
        WatcherEvent::read,
        new org.apache.zookeeper.proto.WatcherEvent(3, 3, "/a/ü"));
  }

  @Test
  void handshakesMatchZooKeepersEncoding() {
    ConnectRequest request = new ConnectRequest(0, 7L << 32, 30_000, -9, PASSWORD, true);
    check(
        request,
        request::write,
        ConnectRequest::read,
        new org.apache.zookeeper.proto.ConnectRequest(0, 7L << 32, 30_000, -9, PASSWORD, true));
    ConnectResponse response = new ConnectResponse(0, 30_000, -9, PASSWORD, false);
    check(
        response,
        response::write,
        ConnectResponse::read,
        new org.apache.zookeeper.proto.ConnectResponse(0, 30_000, -9, PASSWORD, false));
  }

  private static <T> void check(
      T ours, Consumer<JuteWriter> write, Function<JuteReader, T> read, Record apaches) {
    byte[] expected = ApacheJute.bytesOf(apaches);
    JuteWriter out = new JuteWriter(1);
    write.accept(out);
    assertThat(out.toByteArray()).isEqualTo(expected);
    JuteReader in = new JuteReader(expected);
    assertThat(read.apply(in)).usingRecursiveComparison().isEqualTo(ours);
    assertThat(in.remaining()).isZero();
  }
}
