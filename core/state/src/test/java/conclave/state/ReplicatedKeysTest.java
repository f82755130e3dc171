package conclave.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.keyspace.AuthChange;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Limits;
import conclave.keyspace.Reply;
import conclave.keyspace.Request.ChangeAuth;
import conclave.keyspace.Request.Put;
import conclave.keyspace.Request.Range;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicatedKeysTest {
  private static final Caller SERVER = new Caller(0, 0, List.of());

  private final List<String> fullSpaces = new ArrayList<>();
  private final Notices notices =
      new Notices() {
        @Override
        public void keysRefused(String what, long wouldBe, long limit) {
          fullSpaces.add(what);
        }
      };
  private final Harness leader = new Harness(new StateMachine(StateConfig.DEFAULT, notices));

  static ReplicatedKeys.Prepared put(Harness on, String key, String value) {
    Put put = Put.of(key.getBytes(UTF_8), value.getBytes(UTF_8));
    ReplicatedKeys.Prepared prepared =
        on.state.keys().prepare(put, on.state.keys().limits(), SERVER, ++on.zxid, ++on.timeMs);
    on.log.add(prepared.txn());
    return prepared;
  }

  private static LoggedTxn reread(LoggedTxn txn) {
    JuteWriter out = new JuteWriter();
    txn.write(out);
    return LoggedTxn.read(new JuteReader(out.toByteArray()));
  }

  private static String value(StateMachine state, String key) {
    Range range = Range.of(KeyRange.of(key.getBytes(UTF_8)));
    Reply.Range reply = (Reply.Range) state.keys().keyspace().read(range, Limits.DEFAULT);
    return reply.kvs().stream().map(KeyValue::value).map(String::new).findFirst().orElse("none");
  }

  @Test
  void stateWithoutKeysHasNoTraceOfThem() {
    assertThat(leader.state.keys().exist()).isFalse();
    assertThat(leader.state.stat(Paths.KEYS)).isNull();
    assertThat(leader.state.beginSnapshot().keyspace()).isNull();
    assertThat(leader.state.keys().isConsistent()).isTrue();
  }

  @Test
  void requestIsDecidedAfterTheChangesInFlight() {
    ReplicatedKeys.Prepared first = put(leader, "a", "1");
    ReplicatedKeys.Prepared second = put(leader, "a", "2");
    assertThat(first.reply()).isEqualTo(new Reply.Put(2, null));
    assertThat(second.reply()).isEqualTo(new Reply.Put(3, null));
    assertThat(value(leader.state, "a")).isEqualTo("none");
    leader.apply(first.txn());
    assertThat(value(leader.state, "a")).isEqualTo("1");
    leader.apply(second.txn());
    assertThat(value(leader.state, "a")).isEqualTo("2");
    assertThat(leader.state.keys().isConsistent()).isTrue();
  }

  @Test
  void followerReachesTheSameState() {
    StateMachine follower = new StateMachine(StateConfig.DEFAULT);
    for (int i = 0; i < 20; i++) {
      leader.apply(put(leader, "k" + i % 3, "v" + i).txn());
    }
    leader.log.forEach(txn -> follower.apply(reread(txn), EventSink.NONE));
    assertThat(follower.keys().keyspace().digest())
        .isEqualTo(leader.state.keys().keyspace().digest());
    assertThat(follower.keys().keyspace().revision()).isEqualTo(21);
    assertThat(follower.digest()).isEqualTo(leader.state.digest());
    assertThat(follower.digestMismatches()).isZero();
  }

  @Test
  void discardedChangesLeaveNothing() {
    leader.apply(put(leader, "a", "1").txn());
    put(leader, "a", "2");
    leader.state.discardPrepared();
    leader.zxid--;
    ReplicatedKeys.Prepared next = put(leader, "b", "3");
    assertThat(next.reply()).isEqualTo(new Reply.Put(3, null));
    leader.apply(next.txn());
    assertThat(value(leader.state, "a")).isEqualTo("1");
    assertThat(value(leader.state, "b")).isEqualTo("3");
  }

  @Test
  void divergedReplicaStops() {
    LoggedTxn first = put(leader, "a", "1").txn();
    LoggedTxn second = put(leader, "b", "2").txn();
    StateMachine follower = new StateMachine(StateConfig.DEFAULT);
    follower.apply(reread(leader.log.get(0)), EventSink.NONE);
    follower.apply(reread(first), EventSink.NONE);
    follower.keys().restore(Keyspace.EMPTY, 0);
    assertThatThrownBy(() -> follower.apply(reread(second), EventSink.NONE))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("keyspace has diverged");
  }

  /** Neither the superuser nor {@code skipACL=yes} gives access. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clientsCanNotAccessTheZnode(boolean skipAcl) {
    Harness harness = new Harness(StateConfig.DEFAULT.withSkipAcl(skipAcl));
    harness.apply(put(harness, "a", "1").txn());
    harness.as(Harness.SESSION, new Id("super", "root"), new Id("ip", "127.0.0.1"));
    String path = Paths.KEYS;
    byte[] data = {1};
    for (Request write :
        List.of(
            new Request.SetData(path, data, -1),
            new Request.SetAcl(path, Acl.OPEN, -1),
            new Request.Delete(path, -1),
            new Request.Create(OpCode.CREATE, path + "/child", data, Acl.OPEN, 0, 0))) {
      assertThat(harness.error(write)).as(write.toString()).isEqualTo(ErrorCode.NO_AUTH);
    }
    assertThat(harness.read(new Request.GetData(path, false)))
        .isInstanceOfSatisfying(
            conclave.protocol.Reply.OfData.class,
            shown -> {
              assertThat(shown.data()).isEmpty();
              assertThat(shown.stat().dataLength()).isZero();
            });
    assertThat(value(harness.state, "a")).isEqualTo("1");
  }

  @Test
  void changesOfKeysFireNoWatches() {
    WatchTable table = new WatchTable();
    leader.state.attach(table);
    table.add("/", new Harness.Named("w", Harness.SESSION), WatchTable.Mode.PERSISTENT_RECURSIVE);
    leader.apply(put(leader, "a", "1").txn());
    leader.events.clear();
    leader.apply(put(leader, "a", "2").txn());
    assertThat(leader.events).isEmpty();
  }

  @Test
  void znodeOfAClientIsNoChangeOfKeys() {
    assertThat(
            leader.error(
                new Request.Create(OpCode.CREATE, Paths.KEYS, new byte[3], Acl.OPEN, 0, 0)))
        .isEqualTo(ErrorCode.OK);
    LoggedTxn refused = put(leader, "a", "1").txn();
    assertThat(leader.apply(refused).error()).isEqualTo(ErrorCode.NODE_EXISTS);
    assertThat(leader.error(new Request.SetData(Paths.KEYS, new byte[4], -1)))
        .isEqualTo(ErrorCode.OK);
    assertThat(leader.error(new Request.Delete(Paths.KEYS, -1))).isEqualTo(ErrorCode.OK);
    leader.apply(put(leader, "a", "1").txn());
    assertThat(value(leader.state, "a")).isEqualTo("1");
  }

  @Test
  void keysCatchUpWithATreeFromALaterSnapshot() {
    Keyspace early = Keyspace.EMPTY;
    long earlyZxid = 0;
    for (int i = 0; i < 10; i++) {
      leader.apply(put(leader, "k" + i % 3, "v" + i).txn());
      if (i == 4) {
        early = leader.state.keys().keyspace();
        earlyZxid = leader.zxid;
      }
    }
    StateMachine restored = Images.reload(leader.state, StateConfig.DEFAULT);
    assertThat(restored.keys().exist()).isTrue();
    restored.keys().restore(early, earlyZxid);
    assertThat(restored.keys().isConsistent()).isFalse();
    leader.log.forEach(txn -> restored.keys().catchUp(reread(txn)));
    assertThat(restored.keys().isConsistent()).isTrue();
    assertThat(restored.keys().keyspace().digest())
        .isEqualTo(leader.state.keys().keyspace().digest());
  }

  @Test
  void usersAndRolesStayWithinOneItemOfASnapshot() {
    int roles = 0;
    while (addLargeRole(roles) instanceof Reply.Done) {
      assertThat(++roles * 500_000).isLessThan(Limits.MAX_TXN_BYTES);
    }
    assertThat(roles).isGreaterThan(20);
    assertThat(fullSpaces).isEmpty();
    assertThat(leader.state.keys().keyspace().hasSpaceAlarm()).isFalse();
    assertThat(put(leader, "a", "1").reply()).isInstanceOf(Reply.Put.class);
  }

  private Reply addLargeRole(int number) {
    var request =
        new ChangeAuth(AuthChange.of(AuthChange.Kind.ADD_ROLE, "", number + "r".repeat(500_000)));
    ReplicatedKeys keys = leader.state.keys();
    var prepared = keys.prepare(request, keys.limits(), SERVER, ++leader.zxid, ++leader.timeMs);
    leader.apply(prepared.txn());
    return prepared.reply();
  }
}
