package conclave.protocol;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the members of an ensemble durably know of each other, and of recoveries. Copies are
 * combined by {@link #merge}, in any order. See docs/internals/decisions/lost-data.md.
 *
 * @param ensembleId 0 if the tree can have none
 * @param members by their ids; empty until a leader has recorded them
 * @param predecessors the ids of the ensembles from which this one was recovered, the latest first
 * @param successors the ids of ensembles that were recovered from this one, each with whether this
 *     one continues nevertheless
 */
public record MemberRecord(
    long ensembleId,
    SortedMap<Long, Entry> members,
    List<Long> predecessors,
    SortedMap<Long, Boolean> successors) {

  public static final MemberRecord NONE = empty(0);

  /** Bounds each part, because every vote carries the record. */
  private static final int MAX_ENTRIES = 512;

  /** The life of a member, in this order. The order is part of the format. */
  public enum Status {
    /** It is in the configuration, and has never been synchronised. */
    ADDED,
    /** It may have acknowledged writes. */
    JOINED,
    REMOVED
  }

  /**
   * @param generation how often the id was added again after a removal
   */
  public record Entry(int generation, Status status) {
    private boolean isLaterThan(Entry other) {
      return generation != other.generation
          ? generation > other.generation
          : status.compareTo(other.status) > 0;
    }
  }

  public MemberRecord {
    members = bounded(members, entry -> entry.status == Status.REMOVED);
    predecessors = List.copyOf(predecessors.subList(0, Math.min(MAX_ENTRIES, predecessors.size())));
    successors = bounded(successors, isIgnored -> isIgnored);
  }

  private static <T> SortedMap<Long, T> bounded(
      SortedMap<Long, T> all, Predicate<T> isDispensable) {
    TreeMap<Long, T> kept = new TreeMap<>(all);
    kept.values().removeIf(value -> kept.size() > MAX_ENTRIES && isDispensable.test(value));
    while (kept.size() > MAX_ENTRIES) {
      kept.pollLastEntry();
    }
    return Collections.unmodifiableSortedMap(kept);
  }

  private static MemberRecord empty(long ensembleId) {
    return new MemberRecord(ensembleId, new TreeMap<>(), List.of(), new TreeMap<>());
  }

  /** Returns this record if it belongs to that ensemble, or else an empty one that does. */
  public MemberRecord forEnsemble(long id) {
    return id == ensembleId ? this : empty(id);
  }

  /**
   * Returns the first record of an ensemble that is recovered from this one. It also ends the
   * successors of earlier recoveries, unless they were drills.
   */
  public MemberRecord recoveredAs(long successorId) {
    List<Long> earlier = new ArrayList<>(successors.keySet());
    earlier.removeIf(id -> successors.getOrDefault(id, false));
    earlier.add(ensembleId);
    earlier.addAll(predecessors);
    return new MemberRecord(successorId, new TreeMap<>(), earlier, new TreeMap<>());
  }

  // --- members

  /** Returns null for an id that was never recorded. */
  public @Nullable Status status(long sid) {
    Entry entry = members.get(sid);
    return entry == null ? null : entry.status;
  }

  public boolean hasJoined(long sid) {
    return status(sid) == Status.JOINED;
  }

  /**
   * Advances a member to that status; returns this object if it has reached it. A removed id that
   * is added or joins begins a new generation.
   */
  public MemberRecord with(long sid, Status status) {
    Entry before = members.get(sid);
    if (before == null) {
      return with(sid, new Entry(0, status));
    }
    boolean returns = before.status == Status.REMOVED && status != Status.REMOVED;
    return with(sid, new Entry(before.generation + (returns ? 1 : 0), status));
  }

  private MemberRecord with(long sid, Entry entry) {
    Entry before = members.get(sid);
    if (before != null && !entry.isLaterThan(before)) {
      return this;
    }
    SortedMap<Long, Entry> next = new TreeMap<>(members);
    next.put(sid, entry);
    return new MemberRecord(ensembleId, next, predecessors, successors);
  }

  // --- recoveries

  /** Whether this ensemble was recovered from that one, directly or not. */
  public boolean succeeds(long otherId) {
    return otherId != 0 && predecessors.contains(otherId);
  }

  /** The id of a successor that has ended this ensemble, or 0. */
  public long supersededBy() {
    for (Map.Entry<Long, Boolean> successor : successors.entrySet()) {
      if (!successor.getValue()) {
        return successor.getKey();
      }
    }
    return 0;
  }

  /**
   * Records a successor; returns this object if nothing changes.
   *
   * @param isIgnored whether this ensemble continues beside it, which is final
   */
  public MemberRecord withSuccessor(long id, boolean isIgnored) {
    Boolean before = successors.get(id);
    if (before != null && (before || !isIgnored)) {
      return this;
    }
    SortedMap<Long, Boolean> next = new TreeMap<>(successors);
    next.put(id, isIgnored);
    return new MemberRecord(ensembleId, members, predecessors, next);
  }

  /** Adds what another copy knows; returns this object if that is nothing new. */
  public MemberRecord merge(MemberRecord other) {
    if (other.ensembleId != ensembleId) {
      return this;
    }
    MemberRecord merged =
        other.predecessors.size() > predecessors.size()
            ? new MemberRecord(ensembleId, members, other.predecessors, successors)
            : this;
    for (Map.Entry<Long, Entry> member : other.members.entrySet()) {
      merged = merged.with(member.getKey(), member.getValue());
    }
    for (Map.Entry<Long, Boolean> successor : other.successors.entrySet()) {
      merged = merged.withSuccessor(successor.getKey(), successor.getValue());
    }
    return merged;
  }

  // --- the format, in packets and in the file

  public byte[] toBytes() {
    JuteWriter out = new JuteWriter();
    out.writeLong(ensembleId);
    out.writeInt(members.size());
    members.forEach((sid, entry) -> {
      out.writeLong(sid);
      out.writeInt(entry.generation);
      out.writeInt(entry.status.ordinal());
    });
    out.writeInt(predecessors.size());
    predecessors.forEach(out::writeLong);
    out.writeInt(successors.size());
    successors.forEach((id, isIgnored) -> {
      out.writeLong(id);
      out.writeBool(isIgnored);
    });
    return out.toByteArray();
  }

  /** Ignores further bytes, which later versions may add. */
  public static MemberRecord read(byte[] bytes) {
    JuteReader in = new JuteReader(bytes);
    long ensembleId = in.readLong();
    SortedMap<Long, Entry> members = new TreeMap<>();
    for (int left = in.readCount(); left > 0; left--) {
      members.put(in.readLong(), new Entry(in.readInt(), in.readConstant(Status.values())));
    }
    List<Long> predecessors = in.readVector(JuteReader::readLong);
    SortedMap<Long, Boolean> successors = new TreeMap<>();
    for (int left = in.readCount(); left > 0; left--) {
      successors.put(in.readLong(), in.readBool());
    }
    return new MemberRecord(ensembleId, members, predecessors, successors);
  }
}
