package conclave.server.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.server.admin.ReportTransfer;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;

/** Sends the answer to a four-letter word, and then closes the connection. */
record WordAnswer(String word, ClientConnection connection, Channel channel)
    implements ReportTransfer.Target {
  @Override
  public ChannelFuture send(byte[] piece) {
    return channel.writeAndFlush(Unpooled.wrappedBuffer(piece));
  }

  @Override
  public void finish(byte[] piece) {
    connection.send(piece, piece.length);
    connection.closeAfterReplies();
    connection.flush();
  }

  @Override
  public void refuse(String why) {
    finish((word + " is not executed because " + why + ".\n").getBytes(UTF_8));
  }

  /** A reset shows the client that the answer is incomplete. */
  @Override
  public void abort() {
    if (channel.isActive()) {
      channel.config().setOption(ChannelOption.SO_LINGER, 0);
    }
    connection.close();
  }
}
