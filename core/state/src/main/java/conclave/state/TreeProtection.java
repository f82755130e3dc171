package conclave.state;

import conclave.protocol.Paths;

/**
 * The rules that apply to znodes in addition to their own ACLs.
 *
 * @param root only administrators change the root, its list of children, and {@code /zookeeper}
 * @param rootAcl only administrators change the root's ACL, which names the administrators
 * @param subtrees a client reaches a znode only if it may read each ancestor below the root
 */
public record TreeProtection(boolean root, boolean rootAcl, boolean subtrees) {
  public static final TreeProtection NONE = new TreeProtection(false, false, false);

  /** Whether only administrators change this znode's data and its list of children. */
  public boolean reserves(String path) {
    return root
        && (path.equals(Paths.ROOT)
            || path.equals(Paths.ZOOKEEPER)
            || path.startsWith(Paths.ZOOKEEPER + "/"));
  }

  /** Whether only administrators change this znode's ACL. */
  public boolean reservesAcl(String path) {
    return reserves(path) || rootAcl && path.equals(Paths.ROOT);
  }
}
