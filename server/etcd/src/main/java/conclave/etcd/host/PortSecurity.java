package conclave.etcd.host;

import io.netty.handler.ssl.SslHandler;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The server's rules for identities, and its audit log. Any thread may use it.
 *
 * @param protectsKeys whether only root may make calls while etcd's users are disabled
 * @param userOf returns the user that a connection's certificate names; empty for none
 * @param audit null if changes aren't logged
 */
public record PortSecurity(
    boolean protectsKeys, Function<SslHandler, String> userOf, @Nullable Audit audit) {
  public static final String ROOT = "root";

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
