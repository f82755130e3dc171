package conclave.etcd.grpc;

import conclave.http.Exchange;
import conclave.http.HttpLimits;
import conclave.http.HttpPort;
import conclave.http.Page;
import conclave.http.RequestHead;
import conclave.http.Responder;
import conclave.http.Routes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request over HTTP/2 that isn't gRPC, for a page of the JSON gateway. Belongs to the event loop
 * of its connection.
 */
public final class PageStream implements StreamListener, Responder {
  /** The slowest body that is accepted, as for HTTP/1.1. */
  private static final long BYTES_PER_SECOND = 64 << 10;

  /** What the port serves beside gRPC. */
  public record Site(Routes routes, HttpLimits limits) {}

  private final GrpcConnection connection;
  private final Http2Stream stream;
  private final Site site;

  /** The request whose body is arriving, or null. */
  private @Nullable RequestHead arriving;

  private ByteBuf body = Unpooled.buffer(0);
  private @Nullable Future<?> timer;
  private @Nullable Exchange exchange;
  private boolean isClosed;

  PageStream(GrpcConnection connection, Http2Stream stream, Site site) {
    this.connection = connection;
    this.stream = stream;
    this.site = site;
  }

  // --- request

  /**
   * @param isLast whether the request has no body
   */
  void start(Http2Headers headers, boolean isLast) {
    if (headers.method() == null || headers.path() == null) {
      refuse(Page.BAD_REQUEST);
      return;
    }
    Channel channel = connection.context().channel();
    HttpRequest request;
    try {
      request = HttpConversionUtil.toHttpRequest(stream.id(), headers, true);
      InetSocketAddress client = (InetSocketAddress) channel.remoteAddress();
      arriving = RequestHead.of(request, channel, client.getAddress());
    } catch (Http2Exception | IllegalArgumentException malformed) {
      refuse(Page.BAD_REQUEST);
      return;
    }
    if (isLast) {
      onRequestsEnd();
      return;
    }
    if (HttpUtil.is100ContinueExpected(request)) {
      connection.write(stream, new DefaultHttp2Headers().status("100"), false);
    }
    if (arriving.bodyBytes() < 0 && site.routes().isDuplex(arriving)) {
      Exchange open = new Exchange(this, arriving);
      forgetRequest();
      exchange = open;
      open.serveDuplex(site.routes());
    } else {
      limitTime(site.limits().transferTimeoutMs(), 0);
    }
  }

  /** Resets the stream after a time, unless more of the body has arrived, which extends it. */
  private void limitTime(long ms, int countedBytes) {
    Runnable check =
        () -> {
          long earnedMs = (body.readableBytes() - countedBytes) * 1_000L / BYTES_PER_SECOND;
          if (earnedMs > 0) {
            limitTime(earnedMs, body.readableBytes());
          } else {
            abort();
          }
        };
    timer = eventLoop().schedule(check, ms, TimeUnit.MILLISECONDS);
  }

  @Override
  public int onData(ByteBuf data, boolean isLast) {
    int bytes = data.readableBytes();
    if (arriving == null) {
      notifyListener(listener -> listener.onBody(data, isLast));
      return bytes;
    }
    Page refusal = site.limits().takeBody(body.readableBytes(), bytes);
    if (refusal != null) {
      refuse(refusal);
      return bytes;
    }
    body.writeBytes(data, data.readerIndex(), bytes);
    if (isLast) {
      onRequestsEnd();
    }
    return bytes;
  }

  @Override
  public void onRequestsEnd() {
    if (arriving != null) {
      Exchange whole = new Exchange(this, arriving, ByteBufUtil.getBytes(body));
      forgetRequest();
      exchange = whole;
      whole.serve(site.routes());
    } else {
      notifyListener(listener -> listener.onBody(Unpooled.EMPTY_BUFFER, true));
    }
  }

  /** The rest of the body is discarded: some clients take a reset for a failure of the answer. */
  private void refuse(Page page) {
    forgetRequest();
    send(page);
    limitTime(site.limits().transferTimeoutMs(), 0);
  }

  private void forgetRequest() {
    arriving = null;
    site.limits().bodyMemory().release(body.readableBytes());
    body.release();
    body = Unpooled.EMPTY_BUFFER;
    if (timer != null) {
      timer.cancel(false);
    }
  }

  // --- events

  private void notifyListener(Consumer<Exchange.Listener> event) {
    Exchange.Listener listener = exchange == null ? null : exchange.listener();
    if (listener != null) {
      event.accept(listener);
    }
  }

  @Override
  public void onWritabilityChanged() {
    notifyListener(Exchange.Listener::onWritabilityChanged);
  }

  @Override
  public void onStop(HttpPort.Stop phase) {
    notifyListener(listener -> listener.onStop(phase));
  }

  @Override
  public void onClosed() {
    isClosed = true;
    forgetRequest();
    notifyListener(Exchange.Listener::onClosed);
  }

  // --- answer

  @Override
  public EventExecutor eventLoop() {
    return connection.eventLoop();
  }

  @Override
  public boolean isWritable() {
    return !isClosed && connection.isWritable(stream);
  }

  @Override
  public ChannelFuture send(Page page) {
    if (page.file() != null) {
      throw new IllegalArgumentException("files need HTTP/1.1");
    }
    byte[] text = page.body();
    write(headers(page).setInt("content-length", text.length));
    boolean isHead = exchange != null && exchange.request().method().equals("HEAD");
    return write(isHead ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(text), true);
  }

  @Override
  public void beginStream(Page head) {
    write(headers(head));
  }

  @Override
  public ChannelFuture sendChunk(byte[] bytes) {
    return write(Unpooled.wrappedBuffer(bytes), false);
  }

  @Override
  public void endStream() {
    write(Unpooled.EMPTY_BUFFER, true);
  }

  @Override
  public void abort() {
    if (!isClosed) {
      connection.cancel(stream);
    }
  }

  private static Http2Headers headers(Page page) {
    Http2Headers headers = new DefaultHttp2Headers().status(Integer.toString(page.status()));
    page.allHeaders().forEach((name, value) -> headers.set(name.toLowerCase(Locale.ROOT), value));
    return headers;
  }

  /** A frame for a closed stream would be an error of the whole connection. */
  private void write(Http2Headers headers) {
    if (!isClosed) {
      connection.write(stream, headers, false);
    }
  }

  private ChannelFuture write(ByteBuf data, boolean isLast) {
    ChannelPromise sent = connection.context().newPromise();
    if (isClosed) {
      data.release();
      return sent.setSuccess();
    }
    connection.write(stream, data, isLast, sent);
    return sent;
  }
}
