package conclave.admin.keys;

import conclave.keyspace.KeyRange;
import conclave.recipes.json.Json;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds requests of etcd's API in JSON. */
final class Requests {
  private Requests() {}

  /** Returns a request for a range, with more fields as alternating names and values. */
  static Map<String, @Nullable Object> range(KeyRange range, Object... fields) {
    var request = Json.object("key", base64(range.key()), "range_end", base64(range.end()));
    request.putAll(Json.object(fields));
    return request;
  }

  static Map<String, @Nullable Object> put(byte[] key, byte[] value, Object... fields) {
    var request = Json.object("key", base64(key), "value", base64(value));
    request.putAll(Json.object(fields));
    return request;
  }

  /**
   * Returns a condition on the revision of each key's last change, which is 0 for a missing key.
   */
  static Object modRevision(KeyRange range, String comparison, long revision) {
    return range(range, "target", "MOD", "result", comparison, "mod_revision", revision);
  }

  /** Returns the operation of a transaction that deletes a range. */
  static Object deletion(KeyRange range) {
    return Map.of("request_delete_range", range(range));
  }

  /** Returns the operation of a transaction that makes a change. */
  static Object operation(KeyChange change) {
    byte[] value = change.value();
    return value == null
        ? deletion(KeyRange.of(change.key()))
        : Map.of("request_put", put(change.key(), value, "lease", Long.toString(change.lease())));
  }

  static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
