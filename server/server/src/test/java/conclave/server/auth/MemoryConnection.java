package conclave.server.auth;

import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ImmediateExecutor;
import java.util.concurrent.Executor;

/** Two TLS handlers that exchange their bytes in memory, on the caller's thread. */
final class MemoryConnection implements AutoCloseable {
  final SslHandler clientTls;
  final SslHandler serverTls;
  final EmbeddedChannel client;
  final EmbeddedChannel server;

  /** The reason of the first failure at either end. */
  String failure = "";

  /** Makes the handshake, as far as it needs no other thread. */
  MemoryConnection(SslHandler clientTls, SslHandler serverTls) {
    this.clientTls = clientTls;
    this.serverTls = serverTls;
    client = new EmbeddedChannel(clientTls);
    server = new EmbeddedChannel(serverTls);
    exchange();
    if (failure.isEmpty() && serverTls.handshakeFuture().isSuccess()) {
      // BoringSSL sends the tickets of TLS 1.3 with its first data.
      server.writeOutbound(Unpooled.wrappedBuffer(new byte[1]));
      exchange();
    }
  }

  static CheckedSslHandler handler(TlsSide side) {
    return handler(side, ImmediateExecutor.INSTANCE, null);
  }

  static CheckedSslHandler handler(TlsSide side, Executor tasks, WithdrawalGate.Port gate) {
    return side.newHandler(
        UnpooledByteBufAllocator.DEFAULT,
        "127.0.0.2",
        1,
        tasks,
        ImmediateExecutor.INSTANCE,
        CertificateRules.Port.withoutNames(gate));
  }

  void exchange() {
    try {
      server.runPendingTasks();
      server.checkException();
      while (!client.outboundMessages().isEmpty() || !server.outboundMessages().isEmpty()) {
        forward(client, server);
        forward(server, client);
      }
    } catch (DecoderException e) {
      failure = HandshakeFailure.reason(e);
      client.releaseOutbound();
      server.releaseOutbound();
    }
  }

  static void forward(EmbeddedChannel from, EmbeddedChannel to) {
    for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      if (to.isOpen()) {
        to.writeInbound(bytes);
      } else {
        ReferenceCountUtil.release(bytes);
      }
    }
  }

  boolean carriesData() {
    if (failure.isEmpty() && client.isOpen()) {
      client.writeOutbound(Unpooled.wrappedBuffer(new byte[1]));
      exchange();
    }
    return server.releaseInbound();
  }

  /** Whether this connection has the session of an earlier one. */
  boolean resumes(MemoryConnection earlier) {
    return serverTls.engine() instanceof ReferenceCountedOpenSslEngine boringSsl
        ? boringSsl.isSessionReused()
        : clientTls.engine().getSession().getCreationTime()
            == earlier.clientTls.engine().getSession().getCreationTime();
  }

  /** Closes the sockets without a word of TLS, as a crash does. */
  @Override
  public void close() {
    for (EmbeddedChannel end : new EmbeddedChannel[] {client, server}) {
      end.unsafe().close(end.voidPromise());
      end.runPendingTasks();
      end.releaseInbound();
      end.releaseOutbound();
    }
  }
}
