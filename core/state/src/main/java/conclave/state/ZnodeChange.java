package conclave.state;

import conclave.protocol.Acl;
import conclave.protocol.EventType;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A change of one znode, while its watches are being fired. */
final class ZnodeChange {
  final EventType type;
  final String path;
  private final long zxid;
  private final List<Acl> acl;
  private final Function<String, List<List<Acl>>> aclsAbove;
  private @Nullable WatchEvent event;

  ZnodeChange(
      EventType type,
      String path,
      long zxid,
      List<Acl> acl,
      Function<String, List<List<Acl>>> aclsAbove) {
    this.type = type;
    this.path = path;
    this.zxid = zxid;
    this.acl = acl;
    this.aclsAbove = aclsAbove;
  }

  /** The event for the watchers; always the same instance. */
  WatchEvent event() {
    WatchEvent made = event;
    if (made == null) {
      made = new WatchEvent(type, path, zxid, acl, aclsAbove.apply(path));
      event = made;
    }
    return made;
  }
}
