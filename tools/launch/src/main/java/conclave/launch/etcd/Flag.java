package conclave.launch.etcd;

import java.util.Locale;
import java.util.Set;

/**
 * A flag of etcd.
 *
 * @param name without dashes
 * @param isBoolean whether it takes a value only after {@code =}
 * @param byDefault empty for none
 * @param harmless other values with which a refused flag asks for nothing
 * @param note its effect, why it has none, or what to do instead
 */
record Flag(
    String name,
    boolean isBoolean,
    Support support,
    String byDefault,
    Set<String> harmless,
    String note) {

  enum Support {
    HONOURED,
    WITHOUT_EFFECT,
    REFUSED,
    /** Not a flag of etcd. */
    OWN
  }

  static String variableFor(String name) {
    return "ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
  }
}
