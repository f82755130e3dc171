package conclave.admin.subtree;

import conclave.client.BlockingClient;
import conclave.client.ConclaveClient;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ancestors of an application's subtree, such as {@code /apps}, through which several
 * applications reach their own. Methods block.
 *
 * @param missing the top one first
 * @param open those that every client may change
 * @param privateTop a child of the root that admits only super users, and has no other data
 * @param closed an ancestor that the application may not read, and that must stay so
 * @param isClosedForData whether that is a private top, which would reveal other data
 */
public record SharedParents(
    List<String> missing,
    List<String> open,
    @Nullable String privateTop,
    @Nullable String closed,
    boolean isClosedForData) {

  /** Looks at the ancestors of a path, for an application with these identities. */
  public static SharedParents of(BlockingClient administrator, String path, List<Id> ids) {
    List<String> missing = new ArrayList<>();
    List<String> open = new ArrayList<>();
    String privateTop = null;
    String closed = null;
    boolean hasData = false;
    for (String above = Paths.parent(path);
        !above.equals(Paths.ROOT) && closed == null;
        above = Paths.parent(above)) {
      if (administrator.exists(above).isEmpty()) {
        missing.addFirst(above);
        continue;
      }
      List<Acl> acl = administrator.getAcl(above);
      if (acl.equals(TopZnodes.ONLY_SUPER_USER) && TopZnodes.isTop(above)) {
        hasData = hasOtherData(administrator, above, path);
        closed = hasData ? above : null;
        privateTop = hasData ? null : above;
      } else if (acl.stream().noneMatch(entry -> letsRead(entry, ids))) {
        closed = above;
      }
      if (acl.stream().anyMatch(it -> it.id().equals(Id.ANYONE) && (it.perms() & ~Acl.READ) != 0)) {
        open.add(above);
      }
    }
    return new SharedParents(missing, open, privateTop, closed, hasData);
  }

  private static boolean letsRead(Acl entry, List<Id> ids) {
    return (entry.perms() & Acl.READ) != 0
        && (entry.id().equals(Id.ANYONE) || ids.contains(entry.id()));
  }

  private static boolean hasOtherData(BlockingClient administrator, String top, String path) {
    for (String child = path; !child.equals(top); child = Paths.parent(child)) {
      int expected = administrator.exists(child).isPresent() ? 1 : 0;
      if (administrator
          .exists(Paths.parent(child))
          .filter(stat -> stat.dataLength() > 0 || stat.numChildren() > expected)
          .isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** Creates the missing ancestors, and opens the private one, with this ACL. */
  public void prepare(BlockingClient administrator, List<Acl> acl) {
    if (privateTop != null) {
      administrator.setAcl(privateTop, acl, ConclaveClient.ANY_VERSION);
    }
    // Another application's path may have needed the same ancestors.
    missing.stream()
        .filter(parent -> administrator.exists(parent).isEmpty())
        .forEach(parent -> administrator.create(parent, new byte[0], CreateMode.PERSISTENT, acl));
  }
}
