package conclave.launch.secure;

import conclave.admin.subtree.SharedParents;
import conclave.client.BlockingClient;
import conclave.launch.LaunchException;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.protocol.ShellWords;
import conclave.protocol.Stat;
import conclave.protocol.tenant.TenantSpec;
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
    String problem = TenantSpec.problemOfTop(path);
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
    SharedParents parents = SharedParents.of(administrator, path, List.of(identity(application)));
    if (parents.isClosedForData()) {
      throw new LaunchException(
          ExitCode.BAD_INVOCATION,
          "%s is private, and has data besides %s. To let all applications reach its open znodes, run \"conclave shell setAcl %s x509:CN=%s:cdrwa,world:anyone:r\". Or choose another --path."
              .formatted(
                  parents.closed(),
                  path,
                  ShellWords.quoted(String.valueOf(parents.closed())),
                  Register.ADMINISTRATOR));
    }
    if (parents.closed() != null) {
      throw refusal(
          "%s is below %s, which %s may not read".formatted(path, parents.closed(), application));
    }
    parents.prepare(administrator, SHARED_PARENT);
    close(path);
    return parents.open();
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

  private static LaunchException refusal(String reason) {
    return new LaunchException(ExitCode.BAD_INVOCATION, reason + ". Choose another --path.");
  }
}
