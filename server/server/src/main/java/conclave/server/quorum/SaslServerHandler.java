package conclave.server.quorum;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.Consumer;

/** Holds back an incoming connection's packets until it has authenticated. */
final class SaslServerHandler extends ByteToMessageDecoder {
  private final SaslAcceptance acceptance;
  private final long sid;
  private final Consumer<String> refuse;
  private boolean refused;

  /**
   * @param sid this server's id
   */
  SaslServerHandler(SaslAcceptance acceptance, long sid, Consumer<String> refuse) {
    this.acceptance = acceptance;
    this.sid = sid;
    this.refuse = refuse;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (refused) {
      in.skipBytes(in.readableBytes());
      return;
    }
    String wrongPort = WrongPort.atQuorumPort(in, sid);
    if (wrongPort != null) {
      refused = true;
      refuse.accept(wrongPort);
      return;
    }
    switch (acceptance.take(in)) {
      case INCOMPLETE -> {}
      // Passes the remaining input to the next handler.
      case ACCEPTED -> context.pipeline().remove(this);
      case REFUSED -> {
        refused = true;
        refuse.accept(acceptance.refusal());
      }
    }
  }
}
