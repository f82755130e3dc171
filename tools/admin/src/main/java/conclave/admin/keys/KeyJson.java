package conclave.admin.keys;

import conclave.admin.text.DataJson;
import conclave.keyspace.KeyValue;
import conclave.recipes.json.Json;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A key in the JSON of the commands and of the HTTP API. */
public final class KeyJson {
  private KeyJson() {}

  /** Returns the object. Revisions are strings, as in etcd's JSON. */
  public static Map<String, @Nullable Object> of(KeyValue key, boolean withValue) {
    var json =
        Json.object(
            "key",
            KeyText.of(key.key()),
            "createRevision",
            Long.toString(key.createRevision()),
            "modRevision",
            Long.toString(key.modRevision()),
            "version",
            key.version(),
            "lease",
            key.lease() == 0 ? null : lease(key.lease()));
    if (withValue) {
      DataJson.put(json, key.value());
    }
    return json;
  }

  /** Returns the id of a lease in hexadecimal. */
  public static String lease(long id) {
    return "0x" + Long.toHexString(id);
  }
}
