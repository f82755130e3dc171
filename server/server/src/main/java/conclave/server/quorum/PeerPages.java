package conclave.server.quorum;

import conclave.etcd.json.Gateway;
import conclave.http.Page;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;

/**
 * Answers one HTTP request at the peer port, where scripts for etcd probe {@code /version}. The
 * connection keeps the limits of {@link UnidentifiedConnections}.
 */
final class PeerPages extends SimpleChannelInboundHandler<HttpObject> {
  private final PeerTransport context;
  private boolean isAnswered;

  private PeerPages(PeerTransport context) {
    this.context = context;
  }

  static void serve(PeerTransport context, Channel channel) {
    channel.pipeline().addLast(new HttpServerCodec(), new PeerPages(context));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext handler, HttpObject message) {
    if (isAnswered || !(message instanceof HttpRequest request)) {
      return;
    }
    isAnswered = true;
    if (request.decoderResult().isSuccess()
        && request.uri().split("\\?", 2)[0].equals("/version")) {
      send(
          handler, request.method().equals(HttpMethod.GET) ? Gateway.version() : Page.WRONG_METHOD);
    } else {
      context.refuse(
          handler.channel(),
          "it speaks HTTP. Clients need a client URL, and etcd can't be a member of this ensemble");
    }
  }

  private static void send(ChannelHandlerContext handler, Page page) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(page.status()),
            Unpooled.wrappedBuffer(page.body()));
    page.allHeaders().forEach(response.headers()::set);
    HttpUtil.setContentLength(response, response.content().readableBytes());
    HttpUtil.setKeepAlive(response, false);
    handler.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext handler, Throwable cause) {
    handler.close();
  }
}
