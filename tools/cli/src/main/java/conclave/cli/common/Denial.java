package conclave.cli.common;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.RefusedException;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.state.TreeProtection;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a client can find out about a refusal with NOAUTH, for which servers name no cause.
 *
 * @param logins as {@code scheme:user}; empty without one
 * @param cause a clause; null if it is the ACL of the request's own znode
 */
public record Denial(String logins, @Nullable String cause) {
  private static final int MOST_ANCESTORS = 20;
  private static final Duration PATIENCE = Duration.ofMillis(500);

  /** Asks the server. Without an answer, it assumes the znode's own ACL. */
  public static Denial of(ConclaveClient connected, OpCode op, String path) {
    ConclaveClient client = connected.within(PATIENCE);
    try {
      String logins =
          client.whoAmI().join().stream()
              .filter(each -> !each.scheme().equals("ip"))
              .map(each -> VisibleText.inLine(each.scheme() + ":" + each.user()))
              .collect(Collectors.joining(", "));
      return new Denial(logins, cause(client, op, path));
    } catch (CompletionException | CancellationException | IllegalArgumentException unknown) {
      return new Denial("", null);
    }
  }

  private static @Nullable String cause(ConclaveClient client, OpCode op, String path) {
    boolean isForParent = (op.createsZnode() || op == OpCode.DELETE) && !path.equals(Paths.ROOT);
    String guard = isForParent ? Paths.parent(path) : path;
    List<Acl> acl = aclOf(client, guard);
    if (acl == null) {
      int end = 0;
      for (int i = 0; i < MOST_ANCESTORS && (end = guard.indexOf('/', end + 1)) > 0; i++) {
        // Only protect.subtrees refuses a request for a missing znode.
        if (aclOf(client, guard.substring(0, end) + "/" + UUID.randomUUID()) == null) {
          return "the ACL of its ancestor " + guard.substring(0, end);
        }
      }
    } else if (acl.contains(new Acl(Acl.ALL, Id.ANYONE))
        && new TreeProtection(true, true, false).reserves(guard)) {
      return "the setting protect.root, which admits only administrators,";
    }
    return isForParent ? "the ACL of " + guard : null;
  }

  /** Returns null if the client may not read it. */
  private static @Nullable List<Acl> aclOf(ConclaveClient client, String path) {
    try {
      return client.getAcl(path).join().value().orElse(List.of());
    } catch (CompletionException e) {
      if (ConclaveException.causeOf(e) instanceof RefusedException refused
          && refused.error() == ErrorCode.NO_AUTH) {
        return null;
      }
      throw e;
    }
  }

  /**
   * Returns the rest of a message after its path.
   *
   * @param howToLogIn for a client without a login
   */
  public String text(String howToLogIn) {
    String subject = cause == null ? "its ACL" : cause;
    return logins.isEmpty()
        ? "; " + subject + " requires credentials: " + howToLogIn + "."
        : "; " + subject + " refuses " + logins + ".";
  }

  /** Returns the message of a command outside of the shell. */
  public String message(String path) {
    return "Not permitted on " + path + text("use --auth scheme:credentials, or another --profile");
  }
}
