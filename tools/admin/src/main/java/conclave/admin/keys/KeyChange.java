package conclave.admin.keys;

import org.jspecify.annotations.Nullable;

/**
 * A write of one key that takes place only if the key is unchanged.
 *
 * @param value null to delete the key
 * @param modRevision the revision that the key must have; 0 if it must be missing
 * @param lease the key's lease after the write; 0 for none
 */
public record KeyChange(byte[] key, byte @Nullable [] value, long modRevision, long lease) {
  public static KeyChange creation(byte[] key, byte[] value) {
    return new KeyChange(key, value, 0, 0);
  }

  public boolean isCreation() {
    return modRevision == 0;
  }

  /** The key is in the condition and in the operation. */
  long requestBytes() {
    return 2L * key.length + (value == null ? 0 : value.length);
  }
}
