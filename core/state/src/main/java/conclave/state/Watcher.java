package conclave.state;

import org.jspecify.annotations.Nullable;

/** A client connection that receives watch events. Compared by identity. */
public interface Watcher {

  /** The client's session, for listings of watches. */
  long sessionId();

  /** The count that includes this watcher's watches, or null. */
  default @Nullable WatchCount watchCount() {
    return null;
  }
}
