package conclave.replica.identity;

import conclave.consensus.Proposal;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import conclave.replica.ReplicaState;
import conclave.state.AuthSchemes;
import conclave.state.Caller;
import conclave.state.EventSink;
import conclave.state.StateConfig;
import conclave.state.StateLimits;
import conclave.state.StateMachine;
import conclave.state.TreeProtection;
import java.util.List;

/** Builds the states of members, whose histories a test then compares. */
final class Histories {
  /** The token of the first term of the ensemble under test, and so its id. */
  static final long OURS = 0xa;

  private static final long SESSION = 7;

  private Histories() {}

  static long z(long epoch, long counter) {
    return Zxid.beginOf(epoch) + counter;
  }

  static StateMachine empty() {
    return new StateMachine(StateConfig.DEFAULT);
  }

  /** An empty state with {@code digest.enabled=false}. */
  static StateMachine withoutDigest() {
    return new StateMachine(
        new StateConfig(
            false,
            false,
            false,
            true,
            false,
            false,
            false,
            AuthSchemes.DEFAULT,
            StateLimits.DEFAULT,
            TreeProtection.NONE));
  }

  /** Lets a state end at the counter 0 of an epoch, as the snapshot of a new ZooKeeper leader. */
  static StateMachine atBeginningOf(long epoch, StateMachine state) {
    TxnHeader header = new TxnHeader(0, 0, z(epoch, 0), 0);
    state.apply(new LoggedTxn(header, new Txn.Error(ErrorCode.NO_NODE), null), EventSink.NONE);
    return state;
  }

  /** Epoch 1 of an ensemble: its term at 1.1, a session at 1.2, and these znodes from 1.3. */
  static StateMachine ensemble(long token, String... paths) {
    return ensemble(empty(), token, paths);
  }

  static StateMachine ensemble(StateMachine empty, long token, String... paths) {
    return write(openSession(term(empty, 1, token), z(1, 2)), paths);
  }

  /** The same without a term, as ZooKeeper writes it. Epoch 0 is that of a standalone server. */
  static StateMachine withoutTerms(long epoch, String... paths) {
    return write(openSession(empty(), z(epoch, 1)), paths);
  }

  static StateMachine term(StateMachine state, long epoch, long token) {
    state.apply(state.prepareTerm(token, z(epoch, 1), 0), EventSink.NONE);
    return state;
  }

  static StateMachine write(StateMachine state, String... paths) {
    for (String path : paths) {
      state.apply(create(state, path, state.lastAppliedZxid() + 1), EventSink.NONE);
    }
    return state;
  }

  /** Prepares a transaction without applying it. */
  static LoggedTxn create(StateMachine state, String path, long zxid) {
    return prepare(state, new Request.Create(OpCode.CREATE, path, null, Acl.OPEN, 0, 0), zxid);
  }

  static LoggedTxn prepare(StateMachine state, Request request, long zxid) {
    return state.prepare(request, new Caller(SESSION, (int) zxid, List.of()), zxid, 0);
  }

  private static StateMachine openSession(StateMachine state, long zxid) {
    state.apply(prepare(state, new Request.CreateSession(30_000), zxid), EventSink.NONE);
    return state;
  }

  /** Logs, commits and applies the creation of a znode, and returns the transaction's bytes. */
  static byte[] commit(ReplicaState replica, String path) {
    LoggedTxn txn = create(replica.state(), path, replica.history.lastZxid() + 1);
    JuteWriter body = new JuteWriter();
    txn.write(body);
    replica.history.append(new Proposal(txn.zxid(), body.toByteArray(), txn));
    replica.history.commit();
    replica.state().apply(txn, EventSink.NONE);
    return body.toByteArray();
  }
}
