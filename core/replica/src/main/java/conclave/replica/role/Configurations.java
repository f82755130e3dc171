package conclave.replica.role;

import conclave.consensus.Membership;
import conclave.consensus.Proposal;
import conclave.protocol.LoggedTxn;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Txn;
import conclave.replica.Submission;
import conclave.state.StateMachine;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Finds the ensemble's configuration in transactions and in the tree. */
final class Configurations {
  private Configurations() {}

  /** Returns the transaction that writes the configuration to /zookeeper/config. */
  static Txn toTxn(Membership next) {
    return new Txn.SetData(
        OpCode.RECONFIG, Paths.CONFIG, next.text().getBytes(StandardCharsets.UTF_8), -1);
  }

  /** Returns the configuration that the transaction writes, or null. */
  static @Nullable Membership in(Txn txn) {
    return txn.type() == OpCode.RECONFIG ? parse(((Txn.SetData) txn).data()) : null;
  }

  static @Nullable Membership in(Proposal proposal) {
    Object payload = proposal.payload();
    LoggedTxn txn =
        payload instanceof Submission submission ? submission.txn() : (LoggedTxn) payload;
    return txn == null ? null : in(txn.txn());
  }

  /**
   * Returns the configuration in the tree, or null. A client with write permission may have
   * replaced it by other data.
   */
  static @Nullable Membership in(StateMachine state) {
    byte[] data = state.data(Paths.CONFIG);
    try {
      return data == null || data.length == 0 ? null : parse(data);
    } catch (MalformedRecordException e) {
      return null;
    }
  }

  private static Membership parse(byte @Nullable [] data) {
    if (data == null) {
      throw new MalformedRecordException("a reconfiguration without data");
    }
    return Membership.parse(new String(data, StandardCharsets.UTF_8));
  }
}
