package conclave.state;

import conclave.protocol.Acl;
import conclave.protocol.EventType;
import java.util.List;

/**
 * A watch event. All watchers of a change get the same instance, so that it is encoded only once.
 *
 * @param zxid of the change, or {@link #REPLAYED}
 * @param acl the znode's ACL: only clients with read permission may receive the event. Empty if the
 *     znode had already been deleted when the watch was restored.
 */
public record WatchEvent(EventType type, String path, long zxid, List<Acl> acl) {

  /** The zxid of events that setWatches causes. */
  public static final long REPLAYED = -1;
}
