package conclave.cli.history;

import conclave.admin.keys.KeyText;
import conclave.admin.text.DataJson;
import conclave.cli.common.AclText;
import conclave.history.Changes;
import conclave.keyspace.Event;
import conclave.keyspace.KeyValue;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import conclave.report.json.Inline;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Describes a change for programs. {@code before} and {@code after} are null for what is absent.
 */
final class ChangeJson {
  private ChangeJson() {}

  private record OfZnode(
      String zxid,
      long timeMs,
      @Nullable String session,
      String operation,
      String path,
      @Nullable Content before,
      @Nullable Content after) {}

  static Record of(TxnHeader header, Changes.OfZnode change) {
    return new OfZnode(
        Zxid.hex(header.zxid()),
        header.timeMs(),
        header.clientId() == 0 ? null : "0x" + Long.toHexString(header.clientId()),
        change.operation().name().toLowerCase(Locale.ROOT).replace('_', '-'),
        change.path(),
        content(change.before()),
        content(change.after()));
  }

  private record OfKey(
      String zxid,
      long timeMs,
      long revision,
      String operation,
      String key,
      @Nullable DataJson before,
      @Nullable DataJson after) {}

  static Record of(TxnHeader header, Event event) {
    KeyValue previous = event.previous();
    return new OfKey(
        Zxid.hex(header.zxid()),
        header.timeMs(),
        event.kv().modRevision(),
        event.isDelete() ? "delete" : "put",
        KeyText.of(event.kv().key()),
        previous == null ? null : DataJson.of(previous.value()),
        event.isDelete() ? null : DataJson.of(event.kv().value()));
  }

  private record Content(@Inline DataJson data, String acl) {}

  private static @Nullable Content content(Changes.Content content) {
    return content.equals(Changes.Content.ABSENT)
        ? null
        : new Content(DataJson.of(content.data()), AclText.exact(content.acl()));
  }
}
