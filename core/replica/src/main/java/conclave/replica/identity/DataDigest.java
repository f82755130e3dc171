package conclave.replica.identity;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.state.StateMachine;

/**
 * The digests of a member's znodes and keys after a transaction. A leader sends them with DIFF and
 * TRUNC.
 *
 * @param tree 0 with {@code digest.enabled=false}
 */
public record DataDigest(long zxid, long tree, long keys) {

  public static DataDigest of(StateMachine state) {
    return new DataDigest(
        state.lastAppliedZxid(),
        state.hasDigest() ? state.digest() : 0,
        state.keys().keyspace().digest());
  }

  boolean contradicts(DataDigest other) {
    return zxid == other.zxid
        && (tree != other.tree && tree != 0 && other.tree != 0 || keys != other.keys);
  }

  public byte[] toBytes() {
    JuteWriter out = new JuteWriter(24);
    out.writeLong(zxid);
    out.writeLong(tree);
    out.writeLong(keys);
    return out.toByteArray();
  }

  public static DataDigest read(byte[] bytes) {
    JuteReader in = new JuteReader(bytes);
    return new DataDigest(in.readLong(), in.readLong(), in.readLong());
  }

  @Override
  public String toString() {
    return Long.toHexString(tree) + (keys == 0 ? "" : "/" + Long.toHexString(keys));
  }
}
