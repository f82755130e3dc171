package conclave.admin.subtree;

import conclave.protocol.Paths;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The result of an export.
 *
 * @param ephemerals the number of znodes that were left out for this reason
 * @param changedPath a znode that changed during the export; null if the export shows one moment
 */
public record Export(long znodes, long ephemerals, @Nullable String changedPath) {
  /** JSON passes through so many copies of a znode's size. */
  private static final int JSON_COPIES = 5;

  /**
   * Exports a subtree. Container and TTL znodes become persistent.
   *
   * @param lines receives the file
   * @param unreadable receives the paths of the znodes that are left out for this reason, among
   *     them the one that stands for etcd's keys
   * @throws SubtreeException if the servers hide a password hash
   */
  public static Export write(
      TreeSession session, String top, Consumer<String> lines, Consumer<String> unreadable) {
    long znodes = 0;
    long ephemerals = 0;
    String changedPath;
    // A line is written when the next one is known, because the last znode has no comma.
    String held = ExportFormat.head(top);
    try (ZnodeReader reader = ZnodeReader.of(session, top)) {
      for (Znode znode = reader.next(); znode != null; znode = reader.next()) {
        if (!znode.hasData()) {
          unreadable.accept(znode.path());
        } else if (znode.isEphemeral()) {
          ephemerals++;
        } else {
          requireHashes(znode);
          lines.accept(znodes++ == 0 ? held : held + ",");
          held = line(session, znode.at(TreePaths.relative(top, znode.path())));
        }
      }
      changedPath = reader.changedPath();
    }
    if (session.isServersOwn(top, Paths.KEYS)
        && Futures.await(session.find(Paths.KEYS)).isPresent()) {
      unreadable.accept(Paths.KEYS);
    }
    lines.accept(held);
    lines.accept(ExportFormat.END);
    return new Export(znodes, ephemerals, changedPath);
  }

  private static String line(TreeSession session, Znode znode) {
    try (Share encoding = new Share(session.memory())) {
      encoding.add(JSON_COPIES * znode.bytes());
      return ExportFormat.line(znode);
    }
  }

  private static void requireHashes(Znode znode) {
    if (Acls.hidesHash(znode.acl())) {
      throw new SubtreeException(
          SubtreeException.Kind.FORBIDDEN,
          "The export would be incomplete: the servers hide a password hash in the ACL of "
              + znode.path()
              + ". Log in as a user with ADMIN permission on it.");
    }
  }
}
