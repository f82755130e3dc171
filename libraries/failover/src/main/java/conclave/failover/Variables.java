package conclave.failover;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The environment variables of commands. HTTP requests use the same names. */
final class Variables {
  static final String NODE = "CONCLAVE_NODE";
  static final String TOKEN = "CONCLAVE_TOKEN";
  static final String TARGET_CONTROLLER = "CONCLAVE_TARGET_CONTROLLER";

  /** The breadcrumb's data, only for requests to controllers: it is untrusted input. */
  static final String TARGET_DATA = "CONCLAVE_TARGET_DATA";

  private Variables() {}

  /** Returns the variables for a health check. */
  static Map<String, String> check(NodeConfig self) {
    return own(self, "check");
  }

  private static Map<String, String> own(NodeConfig self, String transition) {
    Map<String, String> all = new TreeMap<>();
    all.put("CONCLAVE_TRANSITION", transition);
    all.put(NODE, self.name());
    putAddress(all, "CONCLAVE_", self.address());
    putVars(all, "CONCLAVE_VAR_", self);
    return all;
  }

  /**
   * Returns the variables for a hook.
   *
   * @param active the node that holds the lock; null for none or an unknown node
   */
  static Map<String, String> hook(
      NodeConfig self, Transition what, HookContext context, @Nullable NodeConfig active) {
    Map<String, String> all = own(self, what.key());
    all.put(TOKEN, Long.toString(context.token()));
    all.put("CONCLAVE_BREADCRUMB_VERSION", Integer.toString(context.breadcrumbVersion()));
    all.put("CONCLAVE_ACTIVE_NODE", active == null ? "" : active.name());
    putAddress(all, "CONCLAVE_ACTIVE_", active == null ? "" : active.address());
    return all;
  }

  /** Returns the variables for a fencing method. */
  static Map<String, String> fence(NodeConfig self, NodeConfig old, long token) {
    Map<String, String> all = own(self, "fence");
    all.put(TOKEN, Long.toString(token));
    all.put("CONCLAVE_TARGET_NODE", old.name());
    putAddress(all, "CONCLAVE_TARGET_", old.address());
    all.put(TARGET_CONTROLLER, old.controller());
    putVars(all, "CONCLAVE_TARGET_VAR_", old);
    return all;
  }

  private static void putAddress(Map<String, String> all, String prefix, String address) {
    int colon = address.lastIndexOf(':');
    all.put(prefix + "ADDRESS", address);
    all.put(prefix + "HOST", colon < 0 ? address : address.substring(0, colon));
    all.put(prefix + "PORT", colon < 0 ? "" : address.substring(colon + 1));
  }

  private static void putVars(Map<String, String> all, String prefix, NodeConfig node) {
    node.vars().forEach((name, value) -> all.put(prefix + name.toUpperCase(Locale.ROOT), value));
  }
}
