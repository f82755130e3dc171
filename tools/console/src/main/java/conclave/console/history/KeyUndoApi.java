package conclave.console.history;

import conclave.admin.keys.KeyChange;
import conclave.admin.keys.KeyException;
import conclave.admin.keys.KeyText;
import conclave.admin.text.Moment;
import conclave.console.history.UndoApi.Step;
import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.console.web.Router;
import conclave.history.Archive;
import conclave.history.Changes;
import conclave.history.HistoryException;
import conclave.history.KeyUndo;
import conclave.http.Page;
import conclave.keyspace.KeyRange;
import conclave.keyspace.KeyValue;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Plans and executes an undo of keys, with the answers of {@link UndoApi}. */
public record KeyUndoApi(Past past) {
  private static final long MOST_BYTES = 32 << 20;

  /** The memory of a key beside its name and value. */
  private static final int KEY_BYTES = 100;

  public void addTo(Router router) {
    past.add(
        router,
        "planKeyUndo",
        (call, archive, client) -> {
          KeyUndo plan = plan(call, archive);
          return UndoApi.page(steps(plan), skipped(plan), 0, List.of());
        });
    past.add(router, "undoKeys", (call, archive, client) -> undo(call, archive));
  }

  private KeyUndo plan(Call call, Archive archive) throws HistoryException {
    KeyRange range = past.keys(call);
    KeyUndo plan =
        KeyUndo.prepare(
            archive,
            archive.stateAt(Moment.parse(call.query().text("to"))).keys().keyspace(),
            range,
            past.gateway().keys(call),
            false,
            new Admission(call.memory()));
    if (call.query().has("deletedIn")) {
      long zxid = call.query().hex("deletedIn");
      Set<byte[]> deleted = new TreeSet<>(Arrays::compareUnsigned);
      Changes.ofKeys(
          archive,
          range,
          (header, event) -> {
            if (header.zxid() == zxid && event.isDelete()) {
              call.memory().reserve(KEY_BYTES + (long) event.kv().key().length);
              deleted.add(event.kv().key());
            }
          });
      plan.restrictTo(deleted::contains);
    }
    return plan;
  }

  /** Reserves memory for the keys of the ensemble, and refuses too many. */
  private static final class Admission implements Consumer<KeyValue> {
    private final CallMemory memory;
    private long bytes;
    private int keys;

    Admission(CallMemory memory) {
      this.memory = memory;
    }

    @Override
    public void accept(KeyValue key) {
      long size = (long) key.key().length + key.value().length;
      bytes += size;
      if (bytes > MOST_BYTES || ++keys > Limits.SUBTREE_ZNODES) {
        throw Kind.TOO_LARGE.because(
            "These are too many keys for the console. Use the command line.");
      }
      memory.reserve(KEY_BYTES + size);
    }
  }

  private Page undo(Call call, Archive archive) throws HistoryException {
    KeyUndo plan = plan(call, archive);
    UndoApi.requireAsShown(call, steps(plan));
    Map<String, String> skipped = skipped(plan);
    try {
      plan.write((key, reason) -> skipped.put(KeyText.of(key), reason));
    } catch (KeyException | Problem e) {
      throw Problem.of(e).after(plan.written());
    }
    return UndoApi.page(steps(plan), skipped, plan.written(), List.of());
  }

  private static List<Step> steps(KeyUndo plan) {
    return plan.steps().stream().map(KeyUndoApi::step).toList();
  }

  private static Step step(KeyChange change) {
    return new Step(
        change.value() == null ? "delete" : change.isCreation() ? "create" : "set-data",
        KeyText.of(change.key()),
        change.modRevision() + " " + Arrays.hashCode(change.value()));
  }

  private static Map<String, String> skipped(KeyUndo plan) {
    Map<String, String> skipped = new TreeMap<>();
    plan.leftOut().forEach((key, reason) -> skipped.put(KeyText.of(key), reason));
    plan.skipped().forEach((key, reason) -> skipped.put(KeyText.of(key), reason));
    return skipped;
  }
}
