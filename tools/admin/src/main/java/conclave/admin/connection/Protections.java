package conclave.admin.connection;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The settings {@code protect.*} that are in effect on a server.
 *
 * @param names without the prefix
 */
public record Protections(Set<String> names) {
  public static final Protections NONE = new Protections(Set.of());
  public static final Protections ALL =
      new Protections(Set.of("root", "subtrees", "snapshots", "commands", "keys"));

  /** Reads the lines of an answer to {@code ensm}. Servers before 0.4.0 have no such settings. */
  public static Protections of(Map<String, String> lines) {
    String names = lines.getOrDefault("Protects", "none");
    return names.equals("none") ? NONE : new Protections(Set.copyOf(List.of(names.split(","))));
  }

  public boolean has(String name) {
    return names.contains(name);
  }
}
