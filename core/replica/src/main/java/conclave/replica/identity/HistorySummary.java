package conclave.replica.identity;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.Zxid;
import conclave.state.Lineage.Position;
import conclave.state.Lineage.Term;

/**
 * What a member tells another one about its history, before either counts on the other.
 *
 * @param committed the last transaction that it knows to be committed. Its ensemble id is the one
 *     that binds the member
 * @param fingerprint of that transaction, or 0
 * @param last the last transaction that it has applied
 * @param isEstablished whether it leads a quorum
 */
public record HistorySummary(
    Position committed, long fingerprint, Position last, long currentEpoch, boolean isEstablished) {

  long ensembleId() {
    return committed.ensembleId();
  }

  /**
   * Whether a member of the same ensemble must have that committed transaction, if it is as recent
   * as this one. A member that is less recent only has to catch up.
   */
  boolean mustHave(Position other) {
    long epoch = Zxid.epoch(other.zxid());
    return currentEpoch > epoch
        || currentEpoch == epoch && (isEstablished || last.zxid() >= other.zxid());
  }

  void write(JuteWriter out) {
    write(out, committed);
    out.writeLong(fingerprint);
    write(out, last);
    out.writeLong(currentEpoch);
    out.writeBool(isEstablished);
  }

  private static void write(JuteWriter out, Position position) {
    out.writeLong(position.ensembleId());
    out.writeLong(position.zxid());
    out.writeLong(position.term().zxid());
    out.writeLong(position.term().previousZxid());
    out.writeLong(position.term().token());
  }

  static HistorySummary read(JuteReader in) {
    return new HistorySummary(
        readPosition(in), in.readLong(), readPosition(in), in.readLong(), in.readBool());
  }

  private static Position readPosition(JuteReader in) {
    return new Position(
        in.readLong(), in.readLong(), new Term(in.readLong(), in.readLong(), in.readLong()));
  }
}
