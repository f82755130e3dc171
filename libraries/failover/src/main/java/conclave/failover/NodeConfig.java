package conclave.failover;

import java.util.Map;

/**
 * A node of the configuration.
 *
 * @param address the address of its service
 * @param controller the address of its controller, as {@code host:port}
 * @param priority the healthy node with the highest priority is preferred as the active node
 * @param vars further variables for hooks and fencing
 */
public record NodeConfig(
    String name, String address, String controller, int priority, Map<String, String> vars) {
  public NodeConfig {
    vars = Map.copyOf(vars);
  }

  Identity identity() {
    return new Identity(name, address, controller);
  }
}
