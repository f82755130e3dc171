package conclave.keyspace;

import org.jspecify.annotations.Nullable;

/**
 * A change of one key.
 *
 * @param kv the new state; of a deleted key only the key and the revision of its deletion
 * @param previous the state before that revision, or null if the key didn't exist
 */
public record Event(KeyValue kv, @Nullable KeyValue previous) {
  public boolean isDelete() {
    return kv.version() == 0;
  }
}
