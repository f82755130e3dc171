package conclave.console.coordination;

import conclave.protocol.Paths;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The znodes that form one lock, election, group or master, as far as their paths reveal it.
 *
 * @param path their parent, or the znode of a master
 */
record Recipe(String path, List<String> znodes) {
  /**
   * The clients of kazoo's semaphore wait in a lock whose path is the semaphore's with this end.
   */
  static final String KAZOO_WAITING = "-__lock__";

  /** Groups znodes by their recipes. */
  static List<Recipe> of(Collection<String> znodes) {
    return znodes.stream().collect(Collectors.groupingBy(Recipe::pathOf)).entrySet().stream()
        .map(each -> new Recipe(each.getKey(), each.getValue()))
        .toList();
  }

  private static String pathOf(String znode) {
    if (Role.mayBeMaster(znode)) {
      return znode;
    }
    String parent = Paths.parent(znode);
    String semaphore =
        parent.endsWith(KAZOO_WAITING)
            ? parent.substring(0, parent.length() - KAZOO_WAITING.length())
            : parent;
    return Paths.isValid(semaphore) ? semaphore : parent;
  }

  /** Returns the names of the znodes that are children of a parent. */
  List<String> namesIn(String parent) {
    return znodes.stream()
        .filter(znode -> Paths.parent(znode).equals(parent))
        .map(Paths::name)
        .toList();
  }

  /** Returns the key by which recipes are listed, so that shards don't hide masters and locks. */
  String sortKey() {
    List<Role> roles = Role.byPath(znodes.get(0));
    if (roles.isEmpty()) {
      return (Layout.of(namesIn(path)) == null ? "4" : "2") + path;
    }
    return (roles.get(0).isNumerous() ? "3" : "1") + path;
  }
}
