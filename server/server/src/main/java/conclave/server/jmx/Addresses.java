package conclave.server.jmx;

import static java.util.stream.Collectors.joining;

import conclave.protocol.HostPort;
import conclave.server.config.ServerConfig.EnsembleServer;
import conclave.server.config.ServerConfig.Listener;
import conclave.server.config.ServerConfig.QuorumAddress;
import java.util.Objects;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Formats addresses as ZooKeeper's beans do: {@code host:port}, or empty if there is none. */
final class Addresses {
  private Addresses() {}

  static String quorum(EnsembleServer server) {
    return joined(server, QuorumAddress::quorumPort);
  }

  static String election(EnsembleServer server) {
    return joined(server, QuorumAddress::electionPort);
  }

  static String client(EnsembleServer server) {
    return Objects.toString(server.toMember().client(), "");
  }

  /** The listener's host with the port that is bound, which is -1 for none. */
  static String bound(@Nullable Listener listener, int port) {
    return listener == null || port < 0
        ? ""
        : new HostPort(Objects.requireNonNullElse(listener.host(), "0.0.0.0"), port).toString();
  }

  private static String joined(EnsembleServer server, ToIntFunction<QuorumAddress> port) {
    return server.addresses().stream()
        .map(address -> new HostPort(address.host(), port.applyAsInt(address)).toString())
        .collect(joining("|"));
  }
}
