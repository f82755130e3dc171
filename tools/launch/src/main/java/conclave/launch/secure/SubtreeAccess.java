package conclave.launch.secure;

import conclave.admin.subtree.TopZnodes;
import conclave.client.BlockingClient;
import conclave.client.ConclaveClient;
import conclave.launch.LaunchException;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import conclave.server.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Gives an application a subtree by the ACL of its top znode, which {@code protect.subtrees}
 * applies to all below it. The application can't change that ACL.
 *
 * @param administrator a session of the super user
 */
record SubtreeAccess(BlockingClient administrator, String application) {
  private static final Acl OWNER = new Acl(Acl.ALL, identity(Register.ADMINISTRATOR));

  /** Of a znode such as {@code /apps}, through which several applications reach their own. */
  private static final List<Acl> SHARED_PARENT = List.of(OWNER, new Acl(Acl.READ, Id.ANYONE));

  static Id identity(String name) {
    return new Id("x509", "CN=" + name);
  }

  /** Fails unless the text can be the top of an application's subtree. */
  static void checkPath(String path) throws LaunchException {
    String problem = Paths.problem(path);
    if (problem == null
        && (path.equals(Paths.ROOT) || (path + "/").startsWith(Paths.ZOOKEEPER + "/"))) {
      problem = "it belongs to the administrator";
    }
    if (problem != null) {
      throw new LaunchException(ExitCode.BAD_INVOCATION, "--path " + path + ": " + problem + ".");
    }
  }

  /**
   * Creates the znode, or closes an existing one to all but its applications. Can be repeated.
   *
   * @return the ancestors that every client may change
   */
  List<String> grant(String path) throws LaunchException {
    List<String> missing = new ArrayList<>();
    List<String> open = new ArrayList<>();
    for (String above = Paths.parent(path);
        !above.equals(Paths.ROOT);
        above = Paths.parent(above)) {
      if (administrator.exists(above).isEmpty()) {
        missing.add(0, above);
        continue;
      }
      List<Acl> acl = administrator.getAcl(above);
      if (acl.equals(TopZnodes.ONLY_SUPER_USER) && TopZnodes.isTop(above)) {
        share(above, path);
      } else if (!mayRead(acl)) {
        throw refusal("%s is below %s, which %s may not read".formatted(path, above, application));
      }
      if (acl.stream().anyMatch(it -> it.id().equals(Id.ANYONE) && (it.perms() & ~Acl.READ) != 0)) {
        open.add(above);
      }
    }
    missing.forEach(
        parent -> administrator.create(parent, new byte[0], CreateMode.PERSISTENT, SHARED_PARENT));
    close(path);
    return open;
  }

  /** Lets applications through a private top znode, unless that would reveal other data. */
  private void share(String top, String path) throws LaunchException {
    for (String child = path; !child.equals(top); child = Paths.parent(child)) {
      int expected = administrator.exists(child).isPresent() ? 1 : 0;
      if (administrator
          .exists(Paths.parent(child))
          .filter(stat -> stat.dataLength() > 0 || stat.numChildren() > expected)
          .isPresent()) {
        throw new LaunchException(
            ExitCode.BAD_INVOCATION,
            "%s is private, and has data besides %s. To let all applications reach its open znodes, run \"conclave shell setAcl %1$s x509:CN=%3$s:cdrwa,world:anyone:r\". Or choose another --path."
                .formatted(top, path, Register.ADMINISTRATOR));
      }
    }
    administrator.setAcl(top, SHARED_PARENT, ConclaveClient.ANY_VERSION);
  }

  private void close(String path) throws LaunchException {
    Acl own = new Acl(Acl.ALL & ~Acl.ADMIN, identity(application));
    Optional<Stat> stat = administrator.exists(path);
    if (stat.isEmpty()) {
      administrator.create(path, new byte[0], CreateMode.PERSISTENT, List.of(OWNER, own));
      return;
    }
    List<Acl> present = administrator.getAcl(path);
    if (present.equals(SHARED_PARENT) && stat.get().numChildren() > 0) {
      throw refusal(path + " leads to the subtrees of other applications");
    }
    List<Acl> acl = new ArrayList<>(withoutOwnEntry(present));
    acl.removeIf(entry -> entry.id().equals(Id.ANYONE));
    acl.add(own);
    administrator.setAcl(path, acl, stat.get().aversion());
  }

  /** Returns the other applications that the ACL of a subtree's top names. */
  List<String> othersAt(String path) {
    return administrator.getAcl(path).stream()
        .filter(entry ->
            entry.id().scheme().equals("x509") && !isOwn(entry) && !entry.id().equals(OWNER.id()))
        .map(entry -> entry.id().id().replaceFirst("^CN=", ""))
        .toList();
  }

  /** Returns an ACL without the application. It names the administrator, so it is never empty. */
  List<Acl> withoutOwnEntry(List<Acl> acl) {
    List<Acl> others = new ArrayList<>(List.of(OWNER));
    acl.stream().filter(entry -> !isOwn(entry) && !entry.equals(OWNER)).forEach(others::add);
    return others;
  }

  boolean isOwn(Acl entry) {
    return entry.id().equals(identity(application));
  }

  private boolean mayRead(List<Acl> acl) {
    return acl.stream()
        .anyMatch(entry ->
            (entry.perms() & Acl.READ) != 0 && (isOwn(entry) || entry.id().equals(Id.ANYONE)));
  }

  private static LaunchException refusal(String reason) {
    return new LaunchException(ExitCode.BAD_INVOCATION, reason + ". Choose another --path.");
  }
}
