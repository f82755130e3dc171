package conclave.server.quorum;

import conclave.protocol.MalformedRecordException;
import conclave.protocol.QuorumAuthPacket;
import conclave.server.auth.QuorumProof;
import conclave.server.transport.SocketErrors;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates this server on an outgoing connection, then removes itself. The steps run in other
 * threads, because they may wait for a key distribution centre, and all connections between servers
 * share the event loop.
 */
final class SaslClientHandler extends ByteToMessageDecoder {
  private final QuorumProof proof;
  private final Executor steps;
  private final Consumer<@Nullable String> done;
  private boolean busy;
  private boolean over;

  /** A step of the exchange. */
  @FunctionalInterface
  private interface Step {
    byte[] take() throws SaslException;
  }

  /**
   * @param steps runs steps that may block
   * @param done called once, with null or the reason for the failure, before further input is read
   */
  SaslClientHandler(QuorumProof proof, Executor steps, Consumer<@Nullable String> done) {
    this.proof = proof;
    this.steps = steps;
    this.done = done;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    take(context, proof::begin, false);
  }

  /** Runs a step. Nothing is read meanwhile, because the other server waits for the answer. */
  private void take(ChannelHandlerContext context, Step step, boolean last) {
    busy = true;
    context.channel().config().setAutoRead(false);
    try {
      steps.execute(() -> {
        byte[] answer = null;
        String failure = null;
        try {
          answer = step.take();
        } catch (SaslException | RuntimeException e) {
          failure = "SASL: " + e.getMessage();
        }
        byte[] token = answer;
        String why = failure;
        context.channel().eventLoop().execute(() -> taken(context, token, why, last));
      });
    } catch (RejectedExecutionException e) {
      end("SASL: too many pending exchanges");
    }
  }

  private void taken(
      ChannelHandlerContext context, byte @Nullable [] token, @Nullable String why, boolean last) {
    busy = false;
    if (over) {
      return;
    }
    context.channel().config().setAutoRead(true);
    if (why != null) {
      end(why);
    } else if (last) {
      finish(context);
    } else {
      AuthPackets.send(context.channel(), QuorumAuthPacket.IN_PROGRESS, token);
    }
  }

  private void finish(ChannelHandlerContext context) {
    if (proof.isComplete()) {
      end(null);
      // Passes the remaining input to the next handler.
      context.pipeline().remove(this);
    } else {
      end("SASL: the other server didn't authenticate");
    }
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (over) {
      in.skipBytes(in.readableBytes());
      return;
    }
    if (busy) {
      return;
    }
    try {
      QuorumAuthPacket packet = AuthPackets.take(in);
      if (packet != null) {
        take(context, packet);
      }
    } catch (MalformedRecordException e) {
      end("SASL: " + e.getMessage());
    }
  }

  private void take(ChannelHandlerContext context, QuorumAuthPacket packet) {
    boolean last = packet.status() == QuorumAuthPacket.SUCCESS;
    if (!last && packet.status() != QuorumAuthPacket.IN_PROGRESS) {
      end("SASL: the other server refused this server's credentials");
    } else if (!proof.isComplete()) {
      byte[] token = packet.token();
      take(context, () -> proof.answer(token == null ? new byte[0] : token), last);
    } else if (last) {
      finish(context);
    }
  }

  private void end(@Nullable String failure) {
    if (!over) {
      over = true;
      done.accept(failure);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    super.channelInactive(context);
    end("the other server closed the connection during authentication");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    end(SocketErrors.reason(cause));
    context.close();
  }
}
