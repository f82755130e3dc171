package conclave.history;

import conclave.admin.memory.Memory;
import conclave.admin.subtree.TreePaths;
import conclave.protocol.PathMap;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAccumulator;

/** The recursive deletions in a subtree, as a {@link DeletionDetector} finds them. */
public final class RecursiveDeletions {
  private static final int ENTRY_BYTES = 150;

  /**
   * The deletion of {@code top} in {@code lastZxid}, and of descendants since {@code firstZxid}.
   */
  public record Deletion(String top, long session, long firstZxid, long lastZxid) {}

  private final Memory memory;
  private final DeletionDetector detector = new DeletionDetector();
  private final PathMap<NavigableMap<Long, Deletion>> byTopAndLastZxid = new PathMap<>();
  private long lastZxid;

  RecursiveDeletions(Memory memory) {
    this.memory = memory;
  }

  /** Replays the archive. One that began above {@code top} counts as a deletion of {@code top}. */
  public static RecursiveDeletions find(Archive archive, String top, Memory memory)
      throws HistoryException {
    RecursiveDeletions found = new RecursiveDeletions(memory);
    Changes.ofZnodes(archive, path -> TreePaths.contains(top, path), found::add);
    return found;
  }

  void add(TxnHeader header, Changes.OfZnode change) {
    lastZxid = Math.max(lastZxid, header.zxid());
    detector.add(header, change).ifPresent(this::keep);
  }

  private void keep(Deletion deletion) {
    memory.reserve(ENTRY_BYTES + Memory.bytesOf(deletion.top));
    NavigableMap<Long, Deletion> ofTop =
        Objects.requireNonNullElseGet(byTopAndLastZxid.get(deletion.top), TreeMap::new);
    byTopAndLastZxid.put(deletion.top, ofTop);
    ofTop.put(deletion.lastZxid, deletion);
  }

  /** Returns the last change that was examined. A running server's log may have later ones. */
  public long lastZxid() {
    return lastZxid;
  }

  /** Returns the outermost recursive deletion that includes the deletion of a znode. */
  public Optional<Deletion> including(TxnHeader header, String path) {
    Deletion outermost = null;
    for (NavigableMap<Long, Deletion> ofTop : byTopAndLastZxid.atAndAbove(path)) {
      var next = ofTop.ceilingEntry(header.zxid());
      if (next != null
          && next.getValue().session() == header.clientId()
          && next.getValue().firstZxid() <= header.zxid()) {
        outermost = next.getValue();
      }
    }
    return Optional.ofNullable(outermost);
  }

  /**
   * Replays the archive, and returns a warning if the state after a zxid has only the rest of a
   * subtree that is being deleted.
   */
  public static Optional<String> warningAt(Archive archive, String top, long zxid)
      throws HistoryException {
    DeletionDetector detector = new DeletionDetector();
    LongAccumulator firstZxid = new LongAccumulator(Math::min, Long.MAX_VALUE);
    Changes.ofZnodes(
        archive,
        path -> TreePaths.contains(top, path),
        (header, change) ->
            detector
                .add(header, change)
                .filter(deletion -> deletion.lastZxid > zxid)
                .ifPresent(deletion -> firstZxid.accumulate(deletion.firstZxid)));
    return firstZxid.get() > zxid
        ? Optional.empty()
        : Optional.of(
            "This point in time is in the middle of a recursive deletion. To restore all of it, undo to \"before "
                + Zxid.hex(firstZxid.get())
                + "\".");
  }
}
