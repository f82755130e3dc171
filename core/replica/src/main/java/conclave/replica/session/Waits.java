package conclave.replica.session;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Why a client's requests wait, and since when. */
final class Waits {
  enum Reason {
    /** The client isn't read because the event loop has too many requests in process. */
    CAPACITY,

    /** The next read waits for the event loop's next turn. */
    TURN,

    /** The next write waits for the earlier ones, because they cause many watch events. */
    EVENTS,

    /** The next request waits because the tenant exceeds its quota. */
    QUOTA;

    private int bit() {
      return 1 << ordinal();
    }
  }

  /** One bit for each reason. */
  private int active;

  /** By reason. Created by the first wait, because most sessions never wait. */
  private long @Nullable [] sinceNanos;

  boolean isActive(Reason reason) {
    return (active & reason.bit()) != 0;
  }

  /** Returns false if the wait has begun earlier. */
  boolean begin(Reason reason, long nowNanos) {
    if (isActive(reason)) {
      return false;
    }
    if (sinceNanos == null) {
      sinceNanos = new long[Reason.values().length];
    }
    active |= reason.bit();
    sinceNanos[reason.ordinal()] = nowNanos;
    return true;
  }

  /** Ends a wait that has begun, and returns how many nanoseconds it has taken. */
  long end(Reason reason, long nowNanos) {
    active &= ~reason.bit();
    return nowNanos - Objects.requireNonNull(sinceNanos, "no wait has begun")[reason.ordinal()];
  }
}
