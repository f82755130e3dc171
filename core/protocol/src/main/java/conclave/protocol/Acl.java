package conclave.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Permissions of one identity on a znode. {@code perms} is a bit set of the constants here. */
public record Acl(int perms, Id id) {
  public static final int READ = 1;
  public static final int WRITE = 2;
  public static final int CREATE = 4;
  public static final int DELETE = 8;
  public static final int ADMIN = 16;
  public static final int ALL = 31;

  /** All permissions for everyone: the usual ACL. */
  public static final List<Acl> OPEN = List.of(new Acl(ALL, Id.ANYONE));

  /** Read permission for everyone. */
  public static final List<Acl> READ_ONLY = List.of(new Acl(READ, Id.ANYONE));

  private static final String DISPOSABLE_PREFIX = "0.0.0.";

  /**
   * An entry that grants nothing, and marks a znode that exists only as the parent of containers.
   * Conclave's leader deletes such a znode like a container, some time after its last child, unless
   * its data or ACL has been set. The entry has the depth of the path, so that it doesn't apply to
   * a child that is created with its parent's ACL.
   *
   * <p>Such a parent can't be a container, because servers delete a container even if it has data.
   * A mark in the data would be visible to applications that read the parent. A backup preserves
   * the mark, and {@code setAcl} removes it. {@code copy}, {@code import} and {@code undo} remove
   * it, too. They create znodes with version 0, so a parent with an application's data would look
   * unused.
   *
   * @param path the znode's path on the server
   */
  public static Acl disposable(String path) {
    long depth = path.chars().filter(c -> c == '/').count();
    return new Acl(0, new Id("ip", DISPOSABLE_PREFIX + depth % 256 + "/32"));
  }

  /** Whether the ACL has the {@link #disposable} entry of any path. */
  public static boolean hasDisposable(List<Acl> acl) {
    for (Acl entry : acl) {
      if (entry.marksDisposable()) {
        return true;
      }
    }
    return false;
  }

  private boolean marksDisposable() {
    if (perms != 0 || !"ip".equals(id.scheme())) {
      return false;
    }
    String address = id.id();
    return address != null && address.startsWith(DISPOSABLE_PREFIX) && address.endsWith("/32");
  }

  /** Returns the ACL without {@link #disposable} entries, unless it has no others. */
  public static List<Acl> permanent(List<Acl> acl) {
    if (!hasDisposable(acl)) {
      return acl;
    }
    List<Acl> others = acl.stream().filter(entry -> !entry.marksDisposable()).toList();
    return others.isEmpty() ? acl : others;
  }

  public void write(JuteWriter out) {
    out.writeInt(perms);
    id.write(out);
  }

  public static Acl read(JuteReader in) {
    return new Acl(in.readInt(), Id.read(in));
  }

  public static void writeList(JuteWriter out, @Nullable List<Acl> acl) {
    out.writeVector(acl, (w, item) -> item.write(w));
  }

  public static List<Acl> readList(JuteReader in) {
    return in.readVector(Acl::read);
  }
}
