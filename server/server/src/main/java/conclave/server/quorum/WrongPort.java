package conclave.server.quorum;

import conclave.protocol.ElectionGreeting;
import conclave.protocol.QuorumAuthPacket;
import conclave.protocol.QuorumPacketType;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Recognises connections that were meant for another port, by their first eight bytes. */
final class WrongPort {
  private WrongPort() {}

  /**
   * Returns why a connection doesn't belong to the quorum port, or null.
   *
   * @param sid this server's id
   */
  static @Nullable String atQuorumPort(ByteBuf in, long sid) {
    if (in.readableBytes() < Long.BYTES) {
      return null;
    }
    long first = in.getLong(in.readerIndex());
    return first == ElectionGreeting.ONE_ADDRESS || first == ElectionGreeting.MANY_ADDRESSES
        ? "it is an election connection, but this is the quorum port" + whichLine(sid)
        : atAnyPort(first);
  }

  /**
   * Returns why a connection doesn't belong to the election port, or null.
   *
   * @param sid this server's id
   */
  static @Nullable String atElectionPort(ByteBuf in, long sid) {
    if (in.readableBytes() < Long.BYTES) {
      return null;
    }
    long first = in.getLong(in.readerIndex());
    int type = (int) (first >>> Integer.SIZE);
    return type == QuorumPacketType.FOLLOWERINFO.code()
            || type == QuorumPacketType.OBSERVERINFO.code()
            || first == QuorumAuthPacket.MAGIC
        ? "it is a quorum connection, but this is the election port" + whichLine(sid)
        : atAnyPort(first);
  }

  private static String whichLine(long sid) {
    return ". The line server.%s must have the same ports in the zoo.cfg of both servers"
        .formatted(sid);
  }

  /** A client's first frame has 44 or 45 bytes and begins with the protocol version 0. */
  private static @Nullable String atAnyPort(long first) {
    return first == 44L << Integer.SIZE || first == 45L << Integer.SIZE
        ? "it is a client's, but this port is for servers. Clients need clientPort"
        : null;
  }
}
