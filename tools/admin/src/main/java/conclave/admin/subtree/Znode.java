package conclave.admin.subtree;

import conclave.admin.memory.Memory;
import conclave.protocol.Acl;
import conclave.protocol.EphemeralOwner;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.SequenceCounter;
import conclave.protocol.Stat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A znode of a server or a file.
 *
 * @param hasData false if a file says nothing about the data
 * @param acl empty if it is unknown
 * @param counter the next sequence number of its children, or {@link #UNKNOWN}
 * @param owner as in a server's files, where it also encodes a container or a TTL
 * @param stat null if it is unknown
 */
public record Znode(
    String path,
    boolean hasData,
    byte @Nullable [] data,
    List<Acl> acl,
    int counter,
    long owner,
    @Nullable Stat stat) {
  static final int UNKNOWN = -1;

  /** Returns a znode of which everything is known. */
  public static Znode of(
      String path, byte @Nullable [] data, List<Acl> acl, Stat stat, long owner) {
    return new Znode(path, true, data, acl, SequenceCounter.of(stat), owner, stat);
  }

  /** Returns a persistent znode with this data. */
  static Znode of(String path, byte @Nullable [] data, List<Acl> acl) {
    return new Znode(path, true, data, acl, UNKNOWN, 0, null);
  }

  /** Returns a znode whose data isn't known. */
  public static Znode withoutData(String path, List<Acl> acl, @Nullable Stat stat) {
    return stat == null
        ? new Znode(path, false, null, acl, UNKNOWN, 0, null)
        : new Znode(path, false, null, acl, SequenceCounter.of(stat), stat.ephemeralOwner(), stat);
  }

  public boolean isEphemeral() {
    return EphemeralOwner.isSession(owner, true);
  }

  /** The last change of its data or of its list of children; 0 if it is unknown. */
  long lastZxid() {
    return stat == null ? 0 : Math.max(stat.mzxid(), stat.pzxid());
  }

  Znode withOwner(long otherOwner) {
    return new Znode(path, hasData, data, acl, counter, otherOwner, stat);
  }

  Znode at(String otherPath) {
    return new Znode(otherPath, hasData, data, acl, counter, owner, stat);
  }

  Znode withCounter(int otherCounter) {
    return new Znode(path, hasData, data, acl, otherCounter, owner, stat);
  }

  Znode withAcl(List<Acl> otherAcl) {
    return new Znode(path, hasData, data, otherAcl, counter, owner, stat);
  }

  Znode withData(byte @Nullable [] otherData) {
    return new Znode(path, true, otherData, acl, counter, owner, stat);
  }

  Znode dropData() {
    return new Znode(path, false, null, acl, counter, owner, stat);
  }

  /** Estimates its memory. */
  long bytes() {
    return Memory.bytesOf(path) + (data == null ? 0 : data.length);
  }

  void write(JuteWriter out) {
    out.writeString(path);
    out.writeBool(hasData);
    out.writeBuffer(data);
    Acl.writeList(out, acl);
    out.writeInt(counter);
    out.writeLong(owner);
    out.writeBool(stat != null);
    if (stat != null) {
      stat.write(out);
    }
  }

  static Znode read(JuteReader in) {
    return new Znode(
        in.readString(),
        in.readBool(),
        in.readBuffer(),
        Acl.readList(in),
        in.readInt(),
        in.readLong(),
        in.readBool() ? Stat.read(in) : null);
  }
}
