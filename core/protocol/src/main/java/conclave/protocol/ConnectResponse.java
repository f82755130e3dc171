package conclave.protocol;

import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link ConnectRequest}.
 *
 * @param timeoutMs the negotiated session timeout; 0 or less if the session has expired
 * @param readOnly whether this server is read-only; omitted if the request had no such field
 */
public record ConnectResponse(
    int protocolVersion,
    int timeoutMs,
    long sessionId,
    byte @Nullable [] passwd,
    @Nullable Boolean readOnly) {

  public void write(JuteWriter out) {
    out.writeInt(protocolVersion);
    out.writeInt(timeoutMs);
    out.writeLong(sessionId);
    out.writeBuffer(passwd);
    if (readOnly != null) {
      out.writeBool(readOnly);
    }
  }

  public static ConnectResponse read(JuteReader in) {
    return new ConnectResponse(
        in.readInt(),
        in.readInt(),
        in.readLong(),
        in.readBuffer(),
        in.remaining() > 0 ? Boolean.valueOf(in.readBool()) : null);
  }
}
