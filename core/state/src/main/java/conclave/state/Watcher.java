package conclave.state;

import conclave.protocol.Id;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client connection that receives watch events. Compared by identity. */
public interface Watcher {

  /** The client's session, for listings of watches. */
  long sessionId();

  /** The client's ids. */
  default List<Id> ids() {
    return List.of();
  }

  /** The count that includes this watcher's watches, or null. */
  default @Nullable WatchCount watchCount() {
    return null;
  }
}
