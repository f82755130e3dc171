package conclave.storage.replay;

import conclave.protocol.Zxid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the place of a time in a log. A transaction has the time of its leader's clock, which may
 * jump, so a log can pass a time more than once. The search then names the places and chooses none.
 */
public final class TimeSearch {
  /** A transaction that is further ahead of this machine's clock has an unknown time. */
  public static final long MOST_SKEW_MS = 5 * 60_000;

  private static final int MOST_PLACES = 6;

  /** A transaction and its time. */
  public record Stamp(long zxid, long timeMs) {
    String text() {
      return Zxid.hex(zxid) + " (" + Instant.ofEpochMilli(timeMs) + ")";
    }
  }

  /** What the log says about the time. */
  public sealed interface Result {}

  /** Every transaction is later. */
  public record BeforeLog() implements Result {}

  /**
   * The state after {@code last} is that at the time.
   *
   * @param nextZxid {@link Long#MAX_VALUE} at the end of the log
   */
  public record Found(Stamp last, long nextZxid) implements Result {}

  /**
   * The log doesn't determine the state.
   *
   * @param reason a clause for the user, with the zxids to choose from
   */
  public record Ambiguous(String reason) implements Result {}

  private final long timeMs;
  private final long nowMs;

  /** Each is the last of a run of transactions that aren't later than the time. */
  private final List<Found> places = new ArrayList<>();

  private @Nullable Stamp previous;
  private boolean beginsLater;

  /** The end of the transactions from the future that directly follow the last place. */
  private @Nullable Stamp lastOfUnknownTime;

  public TimeSearch(long timeMs, long nowMs) {
    this.timeMs = timeMs;
    this.nowMs = nowMs;
  }

  /** Receives the transactions in the order of their zxids, and ignores repetitions. */
  public void add(long zxid, long txnMs) {
    Stamp before = previous;
    if (before != null && zxid <= before.zxid()) {
      return;
    }
    Stamp stamp = new Stamp(zxid, txnMs);
    previous = stamp;
    if (txnMs <= timeMs) {
      return;
    }
    boolean passes = before != null && before.timeMs() <= timeMs;
    beginsLater |= before == null;
    if (before != null && passes && places.size() < MOST_PLACES) {
      places.add(new Found(before, zxid));
    }
    boolean continuesUnknown = before != null && before.equals(lastOfUnknownTime);
    if (txnMs - MOST_SKEW_MS > nowMs && (passes || continuesUnknown)) {
      lastOfUnknownTime = stamp;
    }
  }

  /** Returns the result for the transactions so far. */
  public Result result() {
    List<Found> all = new ArrayList<>(places);
    if (previous != null && previous.timeMs() <= timeMs) {
      all.add(new Found(previous, Long.MAX_VALUE));
    }
    if (all.isEmpty()) {
      return new BeforeLog();
    }
    if (all.size() == 1 && !beginsLater && lastOfUnknownTime == null) {
      return all.get(0);
    }
    List<Stamp> choices = all.stream().map(Found::last).collect(Collectors.toList());
    if (all.size() == 1 && lastOfUnknownTime != null) {
      choices.add(lastOfUnknownTime);
    }
    return new Ambiguous(
        "a leader's clock has jumped, and that time may be %safter %s. Find the zxid with \"conclave history\", and give it instead"
            .formatted(
                beginsLater ? "before the log begins, or " : "",
                choices.stream().map(Stamp::text).collect(Collectors.joining(", or after "))));
  }
}
