package conclave.replica;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;

/**
 * A learner's extension of FOLLOWERINFO and OBSERVERINFO.
 *
 * @param mismatch where the learner's data has differed from this leader's
 */
record Introduction(HistorySummary history, Mismatch mismatch) {

  /** A learner's digest differed from that of the leader of an epoch, after a transaction. */
  record Mismatch(long leader, long epoch, long zxid) {
    static final Mismatch NONE = new Mismatch(-1, -1, 0);
  }

  byte[] toBytes() {
    JuteWriter out = new JuteWriter(128);
    history.write(out);
    out.writeLong(mismatch.leader);
    out.writeLong(mismatch.epoch);
    out.writeLong(mismatch.zxid);
    return out.toByteArray();
  }

  static Introduction read(byte[] bytes) {
    JuteReader in = new JuteReader(bytes);
    return new Introduction(
        HistorySummary.read(in), new Mismatch(in.readLong(), in.readLong(), in.readLong()));
  }
}
