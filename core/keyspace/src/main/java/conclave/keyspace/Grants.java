package conclave.keyspace;

import conclave.keyspace.Permission.Type;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the roles of one user permit together.
 *
 * @param roles the permissions of each role, sorted {@link Permission#BY_KEY}
 */
record Grants(List<List<Permission>> roles) {
  /** Whether the permissions include a whole range. */
  boolean cover(Type type, KeyRange wanted) {
    return firstDenied(type, wanted.key(), wanted.isOpen() ? null : exclusiveEnd(wanted)) == null;
  }

  /** Whether the permissions include all keys. Skips those that one permitted range contains. */
  boolean coverAll(Type type, List<byte[]> ascending) {
    for (int i = 0; i < ascending.size(); ) {
      byte[] denied = firstDenied(type, ascending.get(i), null);
      if (denied == null) {
        return true;
      }
      int next = KeyRange.keysBefore(denied, ascending);
      if (next == i) {
        return false;
      }
      i = next;
    }
    return true;
  }

  /**
   * Returns the first possible key from {@code from} on that no permission includes, or null.
   *
   * @param end the first key that isn't examined; null for none
   */
  private byte @Nullable [] firstDenied(Type type, byte[] from, byte @Nullable [] end) {
    byte[] next = from;
    int[] examined = new int[roles.size()];
    for (boolean hasAdvanced = true; hasAdvanced; ) {
      hasAdvanced = false;
      for (int r = 0; r < examined.length; r++) {
        List<Permission> role = roles.get(r);
        while (examined[r] < role.size()
            && Arrays.compareUnsigned(role.get(examined[r]).range().key(), next) <= 0) {
          Permission permission = role.get(examined[r]++);
          if (permission.type().includes(type)) {
            byte[] to = exclusiveEnd(permission.range());
            if (permission.range().isOpen()
                || end != null && Arrays.compareUnsigned(to, end) >= 0) {
              return null;
            }
            if (Arrays.compareUnsigned(to, next) > 0) {
              next = to;
              hasAdvanced = true;
            }
          }
        }
      }
    }
    return next;
  }

  /** The first key after a range that isn't open; at least the one after its first key. */
  private static byte[] exclusiveEnd(KeyRange range) {
    return Arrays.compareUnsigned(range.end(), range.key()) > 0
        ? range.end()
        : Arrays.copyOf(range.key(), range.key().length + 1);
  }
}
