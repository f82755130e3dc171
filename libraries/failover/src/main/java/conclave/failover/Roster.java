package conclave.failover;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of one controller's configuration. Finds the node that wrote a lock or a breadcrumb.
 *
 * @param self this controller
 * @param others the other nodes
 * @param lessPreferred the names of the nodes with a lower priority than this one
 */
record Roster(Identity self, List<Identity> others, Set<String> lessPreferred) {
  Roster {
    others = List.copyOf(others);
    lessPreferred = Set.copyOf(lessPreferred);
  }

  /**
   * Whether this controller wrote the data, or an earlier controller of the same service on this
   * host. The earlier one must have ended, because this one has bound the same port.
   */
  boolean isOwn(String data) {
    Identity writer = Identity.parse(data);
    if (!writer.node().equals(self.node()) || !writer.hasAddressesOf(self)) {
      return false;
    }
    // Version 0.1.0 writes no host proof. A non-loopback address belongs to only one host.
    return writer.instance().isEmpty()
        ? !self.host().place().isEmpty()
        : writer.instance().equals(self.instance()) || writer.host().isSameHost(self.host());
  }

  /**
   * Returns the configured name of the node that wrote the data; null if it is unknown or
   * ambiguous.
   */
  @Nullable String nodeOf(String data) {
    if (isOwn(data)) {
      return self.node();
    }
    Identity found = writerAmongOthers(Identity.parse(data));
    return found == null ? null : found.node();
  }

  /**
   * Nodes' configurations may differ in names or addresses, and a controller's address may be that
   * of a proxy. So this method matches both addresses first, then the service's address, then the
   * name.
   */
  private @Nullable Identity writerAmongOthers(Identity writer) {
    List<Predicate<Identity>> rules =
        List.of(
            writer::hasAddressesOf,
            other -> writer.address().equals(other.address()),
            other -> writer.node().equals(other.node()));
    for (Predicate<Identity> rule : rules) {
      for (Identity other : others) {
        if (rule.test(other)) {
          return other;
        }
      }
    }
    return null;
  }

  /** Whether this process wrote the data. */
  boolean isOfThisProcess(String data) {
    return Identity.parse(data).instance().equals(self.instance());
  }

  /**
   * Whether the data was certainly written on another machine. If so, the node has moved, and
   * fencing at its current address would not stop the writer.
   */
  boolean isOfOtherMachine(String data) {
    return self.host().isOtherMachine(Identity.parse(data).host());
  }

  /** Whether a controller of another node with the same name wrote the data. */
  boolean isNamesake(String data) {
    return !isOwn(data) && Identity.nodeOf(data).equals(self.node());
  }
}
