package conclave.state;

import conclave.protocol.Acl;
import conclave.protocol.EventType;
import conclave.protocol.Id;
import java.util.List;

/**
 * A watch event. All watchers of a change get the same instance, so that it is encoded only once.
 *
 * @param zxid of the change, or {@link #REPLAYED}
 * @param acl the znode's ACL: only clients with read permission may receive the event. Empty if the
 *     znode had already been deleted when the watch was restored.
 * @param aclsAbove of the ancestors, which the clients must be able to read, too ({@code
 *     protect.subtrees})
 */
public record WatchEvent(
    EventType type, String path, long zxid, List<Acl> acl, List<List<Acl>> aclsAbove) {

  /** The zxid of events that setWatches causes. */
  public static final long REPLAYED = -1;

  public WatchEvent(EventType type, String path, long zxid, List<Acl> acl) {
    this(type, path, zxid, acl, List.of());
  }

  /** Whether a client with these ids may receive the event. */
  public boolean isVisibleTo(List<Id> ids, AuthSchemes schemes) {
    return AclRules.permits(acl, Acl.READ, ids, schemes)
        && Ancestors.permitReading(aclsAbove, ids, schemes);
  }
}
