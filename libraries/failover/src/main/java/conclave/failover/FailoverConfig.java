package conclave.failover;

import conclave.client.ClientOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a controller; {@link ConfigFile} reads it.
 *
 * @param file the file that it was read from
 * @param ensemble the servers to connect to, optionally with a chroot
 * @param parent the parent znode of the lock and the breadcrumb
 * @param self the node of this controller
 * @param secret authenticates requests between controllers; may be empty only on loopback
 * @param client TLS, SASL and further credentials for the ensemble; the timeouts are ignored
 */
public record FailoverConfig(
    Path file,
    String ensemble,
    String parent,
    Session session,
    NodeConfig self,
    List<NodeConfig> nodes,
    Health health,
    Map<Transition, Call> hooks,
    List<FencingMethod> fencing,
    Election election,
    String secret,
    ClientOptions client) {
  public FailoverConfig {
    nodes = List.copyOf(nodes);
    hooks = Map.copyOf(hooks);
    fencing = List.copyOf(fencing);
  }

  /** For an ensemble that needs neither TLS nor SASL. */
  public FailoverConfig(
      Path file,
      String ensemble,
      String parent,
      Session session,
      NodeConfig self,
      List<NodeConfig> nodes,
      Health health,
      Map<Transition, Call> hooks,
      List<FencingMethod> fencing,
      Election election,
      String secret) {
    this(
        file,
        ensemble,
        parent,
        session,
        self,
        nodes,
        health,
        hooks,
        fencing,
        election,
        secret,
        ClientOptions.defaults());
  }

  /** Returns a copy that connects with the TLS, SASL and credentials of these options. */
  public FailoverConfig withClient(ClientOptions options) {
    return new FailoverConfig(
        file, ensemble, parent, session, self, nodes, health, hooks, fencing, election, secret,
        options);
  }

  /** Returns a copy that connects to other servers. */
  public FailoverConfig withEnsemble(String servers) {
    return new FailoverConfig(
        file, servers, parent, session, self, nodes, health, hooks, fencing, election, secret,
        client);
  }

  /**
   * @param demoteAheadMs how long before its session can expire a disconnected node makes its
   *     service standby; 0 for a sixth of the timeout
   * @param auth credentials as {@code scheme:secret}
   * @param access the permissions of sessions without these credentials
   */
  record Session(int timeoutMs, long demoteAheadMs, List<String> auth, Access access) {
    Session {
      auth = List.copyOf(auth);
    }
  }

  /**
   * The operations that clients without the controllers' credentials may perform on lock,
   * breadcrumb and parent.
   */
  enum Access {
    /** All operations. */
    OPEN,
    /** Only read operations. */
    READABLE,
    /** No operations. */
    CREATOR
  }

  /**
   * @param reportsRole whether the check's output begins with {@code active} or {@code standby}
   */
  record Health(Call check, long intervalMs, int wellChecks, int illChecks, boolean reportsRole) {}

  /** See {@link MachineOptions}; failBackAfterMs is negative for never. */
  record Election(
      long pauseMs, long cooldownMs, long priorityDelayMs, long failBackAfterMs, long stopMs) {}

  /** Returns why this node's controller must not start, or null. Resolves its host's name. */
  @Nullable String missingSecret() {
    String listen = self.controller();
    if (!secret.isEmpty()) {
      return null;
    }
    InetAddress host =
        new InetSocketAddress(listen.substring(0, listen.lastIndexOf(':')), 0).getAddress();
    return host != null && host.isLoopbackAddress()
        ? null
        : ("%s needs a secretFile, because any host that reaches %s could stop the active service."
                + " Write one random word into that file, the same on all nodes.")
            .formatted(file, listen);
  }

  /** Returns the node with this name, or null. */
  @Nullable NodeConfig find(String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElse(null);
  }

  /**
   * @param self this controller, with the proof of its host
   */
  Roster roster(Identity self) {
    return new Roster(
        self,
        nodes.stream().filter(node -> !node.equals(this.self)).map(NodeConfig::identity).toList(),
        nodes.stream()
            .filter(node -> node.priority() < this.self.priority())
            .map(NodeConfig::name)
            .collect(Collectors.toSet()));
  }

  MachineOptions machineOptions(Roster roster) {
    long preferred = nodes.stream().filter(node -> node.priority() > self.priority()).count();
    return new MachineOptions(
        roster,
        election.pauseMs(),
        election.cooldownMs(),
        preferred * election.priorityDelayMs(),
        hooks.containsKey(Transition.FOLLOW),
        health.reportsRole(),
        // With equal delays, the service could move twice: first to the node with the second
        // priority.
        election.failBackAfterMs() * (1 + preferred),
        session.demoteAheadMs(),
        election.stopMs(),
        session.timeoutMs());
  }
}
