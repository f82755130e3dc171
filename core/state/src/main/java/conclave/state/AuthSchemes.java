package conclave.state;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The authentication schemes that a server supports. Entries of any other scheme can't be set in an
 * ACL, and permit nothing.
 *
 * @param names of {@code ip}, {@code digest}, {@code x509}, {@code sasl} and {@code ensemble}
 * @param anySaslUserName an entry of scheme {@code sasl} with this name permits every SASL user
 *     ({@code letAnySaslUserDoX})
 */
public record AuthSchemes(Set<String> names, @Nullable String anySaslUserName) {

  /** The schemes of a server with the default configuration. */
  public static final AuthSchemes DEFAULT = new AuthSchemes(Set.of("ip", "digest"), null);

  public AuthSchemes {
    names = Set.copyOf(names);
  }

  /**
   * Whether an id of this scheme is authenticated, so that {@code auth} in an ACL includes it. An
   * IP address isn't.
   */
  boolean isAuthenticated(String scheme) {
    return names.contains(scheme) && !scheme.equals("ip") && !scheme.equals("ensemble");
  }
}
