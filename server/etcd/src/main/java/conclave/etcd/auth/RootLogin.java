package conclave.etcd.auth;

import conclave.keyspace.Auth;

/** Checks the password of an etcd user for a request that doesn't come through etcd's port. */
public final class RootLogin {
  private RootLogin() {}

  /**
   * Whether the user has the role {@code root} and this password. Takes some 50 ms, so not for
   * event loops.
   */
  public static boolean isValid(Auth auth, String user, String password) {
    byte[] known = auth.isAdmin(user) ? auth.password(user) : null;
    if (known == null || known.length == 0) {
      // Takes as long, so that the time doesn't show which users have the role.
      Credentials.matches(password, Credentials.NO_PASSWORD);
      return false;
    }
    return Credentials.matches(password, known);
  }
}
