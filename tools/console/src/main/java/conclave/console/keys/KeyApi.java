package conclave.console.keys;

import conclave.admin.keys.KeyChange;
import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyJson;
import conclave.admin.keys.KeyText;
import conclave.console.web.Call;
import conclave.console.web.Kind;
import conclave.console.web.Problem;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.http.Page;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import conclave.protocol.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and changes single keys. A changed key keeps its lease. */
public record KeyApi(Gateway gateway) {
  public void addTo(Router router) {
    router.blocking("readKey", this::read);
    router.blocking("createKey", this::create);
    router.blocking("setKey", call -> replace(call, call.body()));
    router.blocking("deleteKey", call -> replace(call, null));
  }

  private static byte[] key(Call call) {
    return KeyText.key(call.query().text("key")).key();
  }

  /** Returns the keys that the parameters {@code key} and {@code recursive} select. */
  public static KeyRange range(Call call) {
    String key = call.query().text("key", "");
    return call.isSet("recursive") ? KeyText.prefix(key) : KeyText.key(key);
  }

  private static Problem missing(Call call) {
    return Kind.NOT_FOUND.because("The key " + call.query().text("key") + " does not exist.");
  }

  private Page read(Call call) {
    KeyValue found = gateway.keys(call).find(key(call)).orElseThrow(() -> missing(call));
    return Replies.tagged(
        Replies.json(200, KeyJson.of(found, true)), Long.toString(found.modRevision()));
  }

  private Page create(Call call) {
    if (!gateway.keys(call).apply(List.of(KeyChange.creation(key(call), call.body())))) {
      throw Problem.of(ErrorCode.NODE_EXISTS, call.query().text("key"));
    }
    return Replies.NO_CONTENT;
  }

  private Page replace(Call call, byte @Nullable [] value) {
    KeyClient keys = gateway.keys(call);
    if (call.versions("If-Match").isEmpty() || call.versions("If-Match").contains("*")) {
      boolean existed =
          value == null
              ? keys.delete(KeyRange.of(key(call))) > 0
              : keys.update(key(call), value).isPresent();
      if (!existed) {
        throw missing(call);
      }
      return Replies.NO_CONTENT;
    }
    KeyValue found = keys.find(key(call)).orElseThrow(() -> missing(call));
    KeyChange change = new KeyChange(found.key(), value, found.modRevision(), found.lease());
    if (!call.accepts(Long.toString(found.modRevision())) || !keys.apply(List.of(change))) {
      throw Problem.of(ErrorCode.BAD_VERSION, call.query().text("key"));
    }
    return Replies.NO_CONTENT;
  }
}
