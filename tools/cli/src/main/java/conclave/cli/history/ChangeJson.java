package conclave.cli.history;

import conclave.admin.keys.KeyText;
import conclave.cli.common.AclText;
import conclave.cli.common.DataText;
import conclave.history.Changes;
import conclave.keyspace.Event;
import conclave.keyspace.KeyValue;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import conclave.recipes.json.Json;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes a change for programs. {@code before} and {@code after} are null for what is absent.
 */
final class ChangeJson {
  private ChangeJson() {}

  static Map<String, @Nullable Object> of(TxnHeader header, Changes.OfZnode change) {
    return Json.object(
        "zxid", Zxid.hex(header.zxid()),
        "timeMs", header.timeMs(),
        "session", header.clientId() == 0 ? null : "0x" + Long.toHexString(header.clientId()),
        "operation", change.operation().name().toLowerCase(Locale.ROOT).replace('_', '-'),
        "path", change.path(),
        "before", content(change.before()),
        "after", content(change.after()));
  }

  static Map<String, @Nullable Object> of(TxnHeader header, Event event) {
    KeyValue previous = event.previous();
    return Json.object(
        "zxid", Zxid.hex(header.zxid()),
        "timeMs", header.timeMs(),
        "revision", event.kv().modRevision(),
        "operation", event.isDelete() ? "delete" : "put",
        "key", KeyText.of(event.kv().key()),
        "before", previous == null ? null : data(previous.value()),
        "after", event.isDelete() ? null : data(event.kv().value()));
  }

  private static @Nullable Object content(Changes.Content content) {
    if (content.equals(Changes.Content.ABSENT)) {
      return null;
    }
    Map<String, @Nullable Object> object = data(content.data());
    object.put("acl", AclText.text(content.acl()));
    return object;
  }

  private static Map<String, @Nullable Object> data(byte @Nullable [] data) {
    Map<String, @Nullable Object> object = Json.object();
    DataText.put(object, data);
    return object;
  }
}
