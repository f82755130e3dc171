package conclave.etcd.auth;

import conclave.keyspace.Auth;
import org.jspecify.annotations.Nullable;

/**
 * What a call presents to prove its user. As in etcd, a token takes precedence over a certificate.
 *
 * @param token empty for none; a prefix {@code Bearer} is removed
 * @param commonName the user that the client's verified certificate names; empty for none
 */
public record ClientIdentity(String token, String commonName) {
  private static final String BEARER = "Bearer ";

  public ClientIdentity {
    if (token.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      token = token.substring(BEARER.length());
    }
  }

  /**
   * Returns the user: empty for none, null if the token isn't valid. While users are disabled, a
   * token is ignored. With {@code protect.keys} it is invalid instead, because a console sends one
   * to keep its own certificate from its visitors.
   *
   * @param admitted the user that the call has proved earlier; empty for none
   */
  public @Nullable String user(Auth auth, Tokens tokens, String admitted, boolean protectsKeys) {
    if (token.isEmpty()) {
      return commonName;
    }
    if (auth.isEnabled()) {
      return tokens.use(auth, token, admitted);
    }
    return protectsKeys ? null : commonName;
  }
}
