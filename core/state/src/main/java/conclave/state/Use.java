package conclave.state;

/**
 * The size of some znodes and keys, or its change.
 *
 * @param entries the number of znodes and keys
 */
public record Use(long bytes, long entries) {
  static final Use NONE = new Use(0, 0);

  Use plus(Use other) {
    return new Use(bytes + other.bytes, entries + other.entries);
  }

  Use minus(Use other) {
    return new Use(bytes - other.bytes, entries - other.entries);
  }
}
