package conclave.server.activity;

import org.jspecify.annotations.Nullable;

/**
 * Something that has happened on this member, once or repeatedly.
 *
 * @param time from the beginning of the first occurrence to the end of the last
 * @param count occurrences; for a deletion, its znodes or keys; 0 for a state that lasts
 * @param longestMs the longest occurrence; 0 if it has no duration
 * @param text the cause of an election or a pause, or what was refused
 * @param path empty except for a deletion
 */
public record Event(
    Kind kind,
    Span time,
    long count,
    long longestMs,
    String text,
    @Nullable Origin client,
    String path) {
  private static final int MAX_TEXT_LENGTH = 400;

  public enum Kind {
    NO_LEADER,
    ELECTION,
    SLOW_DISK,
    HUNG_DISK,
    PAUSE,
    LIMIT,
    REFUSAL,
    DELETION;

    /** Whether such an event names no client and no path. */
    public boolean isAboutMember() {
      return compareTo(PAUSE) <= 0;
    }
  }

  public Event {
    text = text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) + Names.MORE : text;
    path = Names.shortened(path);
  }

  /** Returns one occurrence that has lasted for a time. */
  public static Event lasting(Kind kind, Span time, String text) {
    return new Event(kind, time, 1, time.millis(), text, null, "");
  }

  /** Returns occurrences without a duration. */
  public static Event at(Kind kind, long nanos, long count, String text) {
    return new Event(kind, new Span(nanos, nanos), count, 0, text, null, "");
  }

  public static Event deletion(Span time, Origin client, String path, long count) {
    return new Event(Kind.DELETION, time, count, 0, "", client, path);
  }
}
