package conclave.history;

import conclave.admin.text.Moment;
import conclave.client.ConclaveClient;
import conclave.history.HistoryException.Kind;
import conclave.history.Subtree.Znode;
import conclave.protocol.Paths;
import conclave.state.StateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The writes that bring a subtree back to a moment. The plan reverts only changes that the log
 * contains; a znode with a later change is left as it is.
 */
public final class UndoPlan {
  public enum Action {
    CREATE("create"),
    SET_ACL("setAcl"),
    SET_DATA("set"),
    DELETE("delete");

    public final String word;

    Action(String word) {
      this.word = word;
    }
  }

  /**
   * One write.
   *
   * @param wanted the znode at the moment; for a deletion, the current one
   * @param current the znode as it was read from the ensemble; null for a creation
   */
  public record Step(Action action, String path, Znode wanted, @Nullable Znode current) {}

  public static final String CHANGED = "changed meanwhile";

  private final List<Step> steps = new ArrayList<>();

  private final Map<String, Integer> counters;

  /** The znodes that are not brought back, with the reason. */
  private final Map<String, String> skipped = new TreeMap<>();

  /**
   * Compares three versions of the subtree.
   *
   * @param past at the moment
   * @param logged at the end of the log
   * @param live in the ensemble
   */
  UndoPlan(
      NavigableMap<String, Znode> past,
      Map<String, Znode> logged,
      NavigableMap<String, Znode> live,
      Map<String, Integer> counters) {
    this.counters = counters;
    past.forEach(
        (path, wanted) -> {
          if (!wanted.isEphemeral()) {
            restore(path, wanted, logged.get(path), live.get(path));
          }
        });
    live.descendingMap()
        .forEach(
            (path, current) -> {
              Znode wanted = past.get(path);
              if (!current.isEphemeral() && (wanted == null || wanted.isEphemeral())) {
                Znode known = logged.get(path);
                boolean isKnown = hasSameData(known, current) && hasSameAcl(known, current);
                add(isKnown, new Step(Action.DELETE, path, current, current));
              }
            });
  }

  /**
   * Compares a past subtree with that of the archive's end and of the ensemble. A failure of the
   * client is thrown as a {@link java.util.concurrent.CompletionException}.
   *
   * @param past the result of {@link Subtree#withAncestors} for the moment
   * @param force whether to revert changes that the archive lacks, too
   */
  public static UndoPlan prepare(
      Archive archive,
      NavigableMap<String, Znode> past,
      String top,
      ConclaveClient client,
      boolean force)
      throws HistoryException {
    if (Subtree.contains(Paths.ZOOKEEPER, top)) {
      throw new HistoryException(Kind.INVALID, "undo doesn't write below /zookeeper.");
    }
    StateMachine latest = archive.stateAt(new Moment.Latest());
    client.sync(Paths.ROOT).join();
    NavigableMap<String, Znode> live = Subtree.read(client, top);
    Provenance.check(latest, client, live);
    if (live.isEmpty() && !past.containsKey(top)) {
      throw new HistoryException(
          Kind.REFUSED, top + " does not exist, and did not exist at that moment.");
    }
    // Of the ancestors, only the missing ones are restored.
    NavigableMap<String, Znode> wanted = new TreeMap<>(past);
    wanted.headMap(top).keySet().removeIf(path -> client.exists(path).join().isPresent());
    return new UndoPlan(
        wanted,
        force ? live : Subtree.withAncestors(latest, top),
        live,
        SequenceCounters.neededBy(past));
  }

  /** Returns the writes in their order. */
  public List<Step> steps() {
    return Collections.unmodifiableList(steps);
  }

  /** Returns the least counter for sequential names that each parent needs. */
  Map<String, Integer> counters() {
    return counters;
  }

  /** Returns the znodes that are not brought back, with the reason. */
  public Map<String, String> skipped() {
    return Collections.unmodifiableMap(skipped);
  }

  private void restore(String path, Znode wanted, @Nullable Znode known, @Nullable Znode current) {
    if (current == null) {
      add(known == null || known.isEphemeral(), new Step(Action.CREATE, path, wanted, null));
    } else if (current.isEphemeral()) {
      skipped.put(path, "an ephemeral znode has this path");
    } else {
      // The ACL comes first, so that restored data is never less protected than it was. A server
      // hides the hashes in an ACL from some clients; the log has them.
      boolean isAclKnown = hasSameAcl(known, current);
      if (!wanted.acl().equals(known != null && isAclKnown ? known.acl() : current.acl())) {
        add(isAclKnown, new Step(Action.SET_ACL, path, wanted, current));
      }
      if (!Arrays.equals(wanted.data(), current.data())
          && !hasSameData(wanted, current)
          && !skipped.containsKey(path)) {
        add(hasSameData(known, current), new Step(Action.SET_DATA, path, wanted, current));
      }
    }
  }

  private void add(boolean isInLog, Step step) {
    if (isInLog) {
      steps.add(step);
    } else {
      skipped.put(step.path(), CHANGED);
    }
  }

  private static boolean hasSameData(@Nullable Znode known, Znode current) {
    return known != null
        && known.stat().mzxid() == current.stat().mzxid()
        && known.stat().mtimeMs() == current.stat().mtimeMs();
  }

  private static boolean hasSameAcl(@Nullable Znode known, Znode current) {
    return known != null
        && known.stat().czxid() == current.stat().czxid()
        && known.stat().ctimeMs() == current.stat().ctimeMs()
        && known.stat().aversion() == current.stat().aversion();
  }
}
