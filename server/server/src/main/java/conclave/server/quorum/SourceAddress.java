package conclave.server.quorum;

import conclave.protocol.HostPort;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The address from which this server connects to members on its own machine. The system would
 * choose 127.0.0.1 for all of them. A server that doesn't list this one, such as a recovered one,
 * could then neither verify its certificate nor connect back. On the event loop only.
 */
final class SourceAddress {
  private @Nullable InetSocketAddress own;

  SourceAddress(QuorumSettings settings) {
    membersChanged(settings);
  }

  /** A server that is about to be added learns of members without itself, and keeps its address. */
  void membersChanged(QuorumSettings settings) {
    if (settings.members().containsKey(settings.sid())) {
      own =
          settings.electionAddresses(settings.sid()).stream()
              .map(HostPort::host)
              .filter(host ->
                  host.startsWith("127.")
                      && !host.equals("127.0.0.1")
                      && NetUtil.isValidIpV4Address(host))
              .findFirst()
              .map(host -> new InetSocketAddress(host, 0))
              .orElse(null);
    }
  }

  /** Returns null for the system's choice. */
  @Nullable InetSocketAddress towards(InetSocketAddress target) {
    return target.getAddress().getHostAddress().startsWith("127.") ? own : null;
  }
}
