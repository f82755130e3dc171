package conclave.server.auth;

import conclave.http.SocketShare;
import conclave.server.auth.CertificateVerdict.Admitted;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Checks the peer's certificate after a full or a resumed TLS handshake. A trust manager would wait
 * for the network under the engine's lock, which the event loop needs to close the connection.
 *
 * <p>Later handlers and {@link #handshakeFuture} see neither the end of the handshake nor any data
 * until the checks have passed.
 */
final class CheckedSslHandler extends HelloHandler {

  interface Check {
    /**
     * Checks the peer's chain, without blocking.
     *
     * @param handshake is done early if the connection closes
     */
    CompletableFuture<Admitted> of(List<X509Certificate> chain, Future<?> handshake)
        throws CertificateException, TlsException;
  }

  private static final SocketShare UNLIMITED = SocketShare.unlimited();
  private static final String NO_MEMORY =
      "this server has all TLS connections that fit into its memory. Raise its memory limit, or -XX:MaxDirectMemorySize";

  private final Check check;
  private final Promise<Channel> checked = ImmediateEventExecutor.INSTANCE.newPromise();
  private SocketShare share = UNLIMITED;
  private volatile Admitted admitted = Admitted.WITHOUT_NAME;

  CheckedSslHandler(SSLEngine engine, Executor tasks, Check check) {
    super(engine, tasks);
    this.check = check;
  }

  /** Refuses the connection unless it fits into this share. Call it before the handler is added. */
  void limitBy(SocketShare connections) {
    share = connections;
  }

  Admitted admitted() {
    return admitted;
  }

  @Override
  public Future<Channel> handshakeFuture() {
    return checked;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) throws Exception {
    context.pipeline().addAfter(context.name(), null, new Gate());
    super.handshakeFuture()
        .addListener(ended -> {
          if (!ended.isSuccess()) {
            checked.tryFailure(ended.cause());
          }
        });
    super.handlerAdded(context);
  }

  /** Returns the peer's certificates; none if it has sent none. */
  static List<X509Certificate> chainOf(SSLSession session) {
    try {
      return Stream.of(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
    } catch (SSLPeerUnverifiedException withoutCertificate) {
      return List.of();
    }
  }

  private CompletableFuture<Void> checkPeer() {
    try {
      List<X509Certificate> chain = chainOf(engine().getSession());
      if (!chain.isEmpty()) {
        return check.of(chain, checked).thenAccept(verdict -> admitted = verdict);
      }
      // A resumed handshake asks for no certificate, so its session must have one.
      return engine().getUseClientMode() || engine().getNeedClientAuth()
          ? CompletableFuture.failedFuture(new CertificateException("the peer has no certificate"))
          : CompletableFuture.completedFuture(null);
    } catch (CertificateException | TlsException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Holds back what the engine has decrypted, and removes itself when the checks have passed. */
  private final class Gate extends ChannelInboundHandlerAdapter {
    private final Queue<Object> held = new ArrayDeque<>();
    private boolean isChecking;
    private boolean hasPausedReading;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      if (!share.takeFor(context.channel())) {
        // The handlers that report the refusal aren't added yet.
        context.executor().execute(() -> decide(context, new SSLException(NO_MEMORY)));
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (!(event instanceof SslHandshakeCompletionEvent ended) || !ended.isSuccess()) {
        context.fireUserEventTriggered(event);
      } else if (!isChecking) {
        isChecking = true;
        CompletableFuture<Void> verdict = checkPeer();
        verdict.whenCompleteAsync(
            (passed, failure) -> decide(context, failure),
            verdict.isDone() ? Runnable::run : context.executor());
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (checked.cause() != null) {
        ReferenceCountUtil.release(message);
        return;
      }
      held.add(message);
      if (!checked.isDone() && context.channel().config().isAutoRead()) {
        hasPausedReading = true;
        context.channel().config().setAutoRead(false);
      }
    }

    private void decide(ChannelHandlerContext context, @Nullable Throwable failure) {
      if (checked.isDone()) {
        return;
      }
      if (failure == null) {
        open(context);
      } else {
        refuse(context, failure);
      }
    }

    private void open(ChannelHandlerContext context) {
      if (hasPausedReading) {
        context.channel().config().setAutoRead(true);
      }
      checked.setSuccess(context.channel());
      context.fireUserEventTriggered(SslHandshakeCompletionEvent.SUCCESS);
      if (!held.isEmpty()) {
        for (Object message = held.poll(); message != null; message = held.poll()) {
          context.fireChannelRead(message);
        }
        context.fireChannelReadComplete();
      }
      if (!context.isRemoved()) {
        context.pipeline().remove(this);
      }
    }

    private void refuse(ChannelHandlerContext context, Throwable failure) {
      Throwable cause =
          failure instanceof CompletionException
              ? Objects.requireNonNullElse(failure.getCause(), failure)
              : failure;
      SSLHandshakeException refusal = new SSLHandshakeException(cause.getMessage());
      refusal.initCause(cause);
      fail(context, refusal);
      context.fireExceptionCaught(new DecoderException(refusal));
      context.close();
    }

    private void fail(ChannelHandlerContext context, Throwable cause) {
      if (checked.tryFailure(cause)) {
        context.fireUserEventTriggered(new SslHandshakeCompletionEvent(cause));
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      fail(context, new ClosedChannelException());
      context.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
      held.forEach(ReferenceCountUtil::release);
      held.clear();
    }
  }
}
