package conclave.server.quorum;

import conclave.protocol.QuorumAuthPacket;
import conclave.server.auth.QuorumSasl;
import conclave.server.auth.SaslExchange;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates an incoming connection by SASL. If authentication isn't required, a server that
 * fails or skips it is accepted, too, as in ZooKeeper. This permits enabling SASL server by server.
 */
final class SaslAcceptance {
  private static final int MOST_STEPS = 5;

  /** The state of the exchange. */
  enum Outcome {
    INCOMPLETE,
    ACCEPTED,
    REFUSED
  }

  private final QuorumSasl sasl;
  private final Channel channel;
  private @Nullable SaslExchange exchange;
  private int steps;
  private String refusal = "";

  SaslAcceptance(QuorumSasl sasl, Channel channel) {
    this.sasl = sasl;
    this.channel = channel;
  }

  /** Why the connection is refused. */
  String refusal() {
    return refusal;
  }

  /** Whether the other server has authenticated. An accepted one may have failed or skipped it. */
  boolean isProven() {
    return exchange != null && exchange.provenName() != null;
  }

  /** Processes the SASL packets in the input. */
  Outcome take(ByteBuf in) {
    if (exchange == null) {
      if (in.readableBytes() < Long.BYTES) {
        return Outcome.INCOMPLETE;
      }
      if (in.getLong(in.readerIndex()) != QuorumAuthPacket.MAGIC) {
        return unproven("it doesn't authenticate, but quorum.auth.serverRequireSasl=true");
      }
      exchange = sasl.begin();
    }
    QuorumAuthPacket packet;
    while ((packet = AuthPackets.take(in)) != null) {
      if (step(exchange, packet)) {
        return isProven() ? Outcome.ACCEPTED : unproven("SASL: " + refusal);
      }
    }
    return Outcome.INCOMPLETE;
  }

  /** Processes a packet; returns whether it was the last one. */
  private boolean step(SaslExchange begun, QuorumAuthPacket packet) {
    byte[] token = packet.token();
    try {
      if (++steps > MOST_STEPS) {
        throw new SaslException("too many steps");
      }
      byte[] answer = begun.answer(token == null ? new byte[0] : token);
      boolean proven = begun.provenName() != null;
      AuthPackets.send(
          channel, proven ? QuorumAuthPacket.SUCCESS : QuorumAuthPacket.IN_PROGRESS, answer);
      return proven;
    } catch (SaslException e) {
      // The JDK wraps the exception that contains the reason.
      Throwable inner = e.getCause() instanceof SaslException cause ? cause : e;
      refusal = String.valueOf(inner.getMessage());
      AuthPackets.send(channel, QuorumAuthPacket.ERROR, new byte[0]);
      return true;
    }
  }

  private Outcome unproven(String why) {
    refusal = why;
    return sasl.required() ? Outcome.REFUSED : Outcome.ACCEPTED;
  }
}
