package conclave.keyspace;

import java.util.Arrays;
import java.util.List;

/**
 * A condition of a transaction, which must hold for every key of a range.
 *
 * @param number the operand, unless {@code target} is {@link Target#VALUE}
 * @param value the operand if {@code target} is {@link Target#VALUE}
 */
public record Compare(KeyRange range, Target target, Result result, long number, byte[] value) {
  private static final byte[] NO_BYTES = {};

  /** What is compared. */
  public enum Target {
    VERSION,
    CREATE,
    MOD,
    VALUE,
    LEASE
  }

  /** The expected relation of a key's property to the operand. */
  public enum Result {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL
  }

  /** A condition on a number of one key. */
  public static Compare number(byte[] key, Target target, Result result, long number) {
    return new Compare(KeyRange.of(key), target, result, number, NO_BYTES);
  }

  /** Whether it holds for the keys in its range. */
  boolean holds(List<KeyValue> kvs) {
    if (kvs.isEmpty()) {
      // A missing key has no value, and 0 for everything else.
      return target != Target.VALUE && matches(Long.compare(0, number));
    }
    for (KeyValue kv : kvs) {
      if (!holds(kv)) {
        return false;
      }
    }
    return true;
  }

  private boolean holds(KeyValue kv) {
    return matches(
        switch (target) {
          case VERSION -> Long.compare(kv.version(), number);
          case CREATE -> Long.compare(kv.createRevision(), number);
          case MOD -> Long.compare(kv.modRevision(), number);
          case LEASE -> Long.compare(kv.lease(), number);
          case VALUE -> Arrays.compareUnsigned(kv.value(), value);
        });
  }

  private boolean matches(int order) {
    return switch (result) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
    };
  }
}
