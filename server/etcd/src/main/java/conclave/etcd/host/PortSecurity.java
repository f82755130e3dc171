package conclave.etcd.host;

import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The server's rules for identities, and its audit log. Any thread may use it.
 *
 * @param protectsKeys whether only root may make calls while etcd's users are disabled
 * @param userOf returns the user that the server's settings give a certificate; null for its CN
 * @param audit null if changes aren't logged
 */
public record PortSecurity(
    boolean protectsKeys,
    Function<X509Certificate, @Nullable String> userOf,
    @Nullable Audit audit) {
  public static final String ROOT = "root";
  public static final PortSecurity NONE = new PortSecurity(false, certificate -> null, null);

  /** Whether a change was made. */
  public enum Result {
    SUCCESS,
    FAILURE,
    /** The outcome is unknown. */
    INVOKED
  }

  /** Receives a line for each change. */
  public interface Audit {
    void write(
        String user, String address, String operation, Map<String, String> details, Result result);

    /** Whether the log's output is blocked, so that further lines could be lost. */
    boolean isFull();
  }
}
