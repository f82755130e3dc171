package conclave.cli.history;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyChange;
import conclave.admin.keys.KeyClient;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.DataText;
import conclave.history.HistoryException;
import conclave.history.KeyUndo;
import conclave.keyspace.KeyRange;
import conclave.keyspace.Keyspace;
import conclave.state.StateMachine;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The part of {@code conclave undo} for etcd's keys.
 *
 * @param to the moment, as typed
 */
record UndoOfKeys(SourceOptions source, String to, boolean force, UndoDialog dialog) {
  /** Shows the plan, asks and writes. Returns false if a key was skipped. */
  boolean run(Target target, String typed, KeyRange range) throws CommandFailure, HistoryException {
    KeyClient client = KeyClient.of(target);
    StateMachine state = source.stateAt(to);
    Keyspace past = state.keys().keyspace();
    state.release();
    KeyUndo undo = KeyUndo.prepare(source.open(), past, range, client, force, key -> {});
    dialog.begin(typed, target.servers());
    dialog.show("put", keysOf(undo, step -> step.value() != null));
    dialog.show("delete", keysOf(undo, step -> step.value() == null));
    Map<String, String> leftOut = new TreeMap<>();
    undo.leftOut().forEach((key, reason) -> leftOut.put(DataText.whole(key), reason));
    dialog.leaveOut(leftOut);
    dialog.beginSkipped();
    undo.skipped().forEach((key, reason) -> dialog.skip(DataText.whole(key), reason));
    Map<String, String> refused = new TreeMap<>();
    String lost = "revisions and versions";
    if (dialog.confirm(undo.steps().size(), lost, state.lastAppliedZxid())) {
      try {
        undo.write((key, reason) -> refused.put(DataText.whole(key), reason));
      } finally {
        dialog.report(undo.written(), undo.steps().size(), refused);
      }
    }
    return refused.isEmpty() && undo.skipped().isEmpty();
  }

  private static List<String> keysOf(KeyUndo undo, Predicate<KeyChange> selected) {
    return undo.steps().stream().filter(selected).map(step -> DataText.whole(step.key())).toList();
  }
}
