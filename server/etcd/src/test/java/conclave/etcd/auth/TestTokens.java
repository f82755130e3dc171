package conclave.etcd.auth;

import conclave.keyspace.Auth;

/** Gives tests of other packages a login without the time that a password's hash takes. */
public final class TestTokens {
  public static final byte[] NO_PASSWORD = Credentials.NO_PASSWORD;

  private TestTokens() {}

  public static byte[] newSecret() {
    return Credentials.newSecret();
  }

  public static String of(Auth auth, String user) {
    return new Tokens(1, System::currentTimeMillis, () -> true).issue(auth, user);
  }
}
