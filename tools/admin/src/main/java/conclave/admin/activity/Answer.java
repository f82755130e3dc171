package conclave.admin.activity;

import org.jspecify.annotations.Nullable;

/**
 * A member's answer to a command.
 *
 * @param problem why there is none, or null
 * @param clockOffsetMs what must be added to its times, if its clock differs from this one
 */
public record Answer(String server, Item body, @Nullable String problem, long clockOffsetMs) {
  /** A smaller difference may be the time of the answer. */
  private static final long LEAST_OFFSET_MS = 5_000;

  static Answer of(String server, Item body, long nowMs) {
    long offsetMs = body.has("time_ms") ? nowMs - body.number("time_ms") : 0;
    return new Answer(server, body, null, Math.abs(offsetMs) < LEAST_OFFSET_MS ? 0 : offsetMs);
  }

  static Answer failed(String server, String problem) {
    return new Answer(server, Item.of(null), problem, 0);
  }

  long timeMs(Item item, String name) {
    return item.number(name) + clockOffsetMs;
  }
}
