package conclave.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message between a leader and a learner: {@code type int, zxid long, data buffer, authinfo
 * vector of Id}, without a length prefix.
 *
 * @param typeCode see {@link QuorumPacketType}; may be unknown
 * @param authInfo identities of a forwarded request's client; null in all other packets, which
 *     differs from empty on the wire
 */
public record QuorumPacket(
    int typeCode, long zxid, byte @Nullable [] data, @Nullable List<Id> authInfo) {

  public QuorumPacket(QuorumPacketType type, long zxid) {
    this(type.code(), zxid, null, null);
  }

  public QuorumPacket(QuorumPacketType type, long zxid, byte @Nullable [] data) {
    this(type.code(), zxid, data, null);
  }

  /** The type, or null if its number is unknown. */
  public @Nullable QuorumPacketType type() {
    return QuorumPacketType.of(typeCode);
  }

  public boolean is(QuorumPacketType type) {
    return typeCode == type.code();
  }

  /** The packet's data; throws {@link MalformedRecordException} if there is none. */
  public byte[] requiredData() {
    if (data == null) {
      throw new MalformedRecordException("no data in " + this);
    }
    return data;
  }

  public void write(JuteWriter out) {
    out.writeInt(typeCode);
    out.writeLong(zxid);
    out.writeBuffer(data);
    if (authInfo == null) {
      out.writeInt(-1);
    } else {
      out.writeVector(authInfo, (to, id) -> id.write(to));
    }
  }

  /** Contains the data's size only: data can be large and confidential. */
  @Override
  public String toString() {
    QuorumPacketType type = type();
    return (type == null ? "type " + typeCode : type.name())
        + " zxid=0x"
        + Long.toHexString(zxid)
        + (data == null ? "" : " data=" + data.length);
  }
}
