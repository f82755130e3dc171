package conclave.admin.subtree;

/** A subtree in an ensemble, reached by a session without a chroot. */
public record Place(TreeSession session, String top) {
  /** Returns the subtree at a path, as a client with this chroot sees it. */
  public static Place of(TreeSession session, String chroot, String path) {
    return new Place(session, chroot.isEmpty() ? path : TreePaths.absolute(chroot, path));
  }

  /** Returns the path in the other subtree that corresponds to one in this. */
  String map(String path, Place other) {
    return TreePaths.absolute(other.top, TreePaths.relative(top, path));
  }

  /** Returns the zxid of the ensemble's last transaction. */
  long currentZxid() {
    return Futures.await(session.client().currentZxid());
  }
}
