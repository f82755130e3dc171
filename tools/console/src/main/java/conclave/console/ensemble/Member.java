package conclave.console.ensemble;

import conclave.console.web.CallMemory;
import conclave.console.web.Fields;
import conclave.console.web.JsonEndpoint;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A server to monitor.
 *
 * @param address its client port
 * @param commands its AdminServer, including {@code /commands}; null without one
 */
public record Member(InetSocketAddress address, @Nullable JsonEndpoint commands) {
  static final int TIMEOUT_MS = 2_000;

  /** Returns {@code host:port}. */
  public String name() {
    return NetUtil.toSocketAddressString(address.getHostString(), address.getPort());
  }

  /** Runs a command of the AdminServer; empty if it is missing or fails. Blocks. */
  Optional<Fields> command(String name, CallMemory memory) {
    try {
      return commands == null
          ? Optional.empty()
          : Optional.of(commands.get("/" + name, TIMEOUT_MS, memory).json())
              .filter(answer -> answer.has("command") && !answer.has("error"));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
