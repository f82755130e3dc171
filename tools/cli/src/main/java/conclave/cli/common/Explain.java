package conclave.cli.common;

import conclave.admin.text.Quota;
import conclave.client.ConclaveException;
import conclave.client.ConnectionLostException;
import conclave.client.ConnectionLostException.Obstacle;
import conclave.client.DeadlineException;
import conclave.client.RefusedException;
import conclave.client.SessionEndedException;
import conclave.client.SessionState;
import conclave.client.TooLargeException;
import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.SequenceCounter;
import conclave.protocol.tenant.TenantLimit;
import conclave.protocol.tenant.TenantSpec;
import org.jspecify.annotations.Nullable;

/** Turns client exceptions into messages that say what to do. */
public final class Explain {
  /** Ends the message of a creation whose parent is missing. */
  public static final String WITH_PARENTS = "; \"create -p\" creates missing parents.";

  private Explain() {}

  public static CommandFailure failure(ConclaveException e) {
    return failure(e, "--server");
  }

  /**
   * @param option the option that names the servers
   */
  static CommandFailure failure(ConclaveException e, String option) {
    if (e instanceof RefusedException refused) {
      return new CommandFailure(
          ExitCode.REFUSED,
          refusal(
              refused.op(), refused.path(), refused.error(), String.valueOf(refused.getMessage())),
          e);
    }
    if (e instanceof SessionEndedException ended && ended.state() == SessionState.AUTH_FAILED) {
      return new CommandFailure(
          ExitCode.NO_CONNECTION,
          "The login was refused (AUTH_FAILED). Check --jaas and --auth.",
          e);
    }
    if (e instanceof SessionEndedException ended) {
      return new CommandFailure(
          ExitCode.NO_CONNECTION,
          "The session ended before the response arrived (" + ended.state() + "); try again.",
          e);
    }
    if (e instanceof DeadlineException) {
      return new CommandFailure(
          ExitCode.NO_CONNECTION,
          e.getMessage()
              + ". The request may or may not have been applied. Check the znode before you retry a"
              + " write.",
          e);
    }
    if (e instanceof TooLargeException) {
      return new CommandFailure(ExitCode.NO_CONNECTION, capital(e.getMessage()) + ".", e);
    }
    if (e instanceof ConnectionLostException lost) {
      return new CommandFailure(ExitCode.NO_CONNECTION, noConnection(lost, option), e);
    }
    throw new IllegalStateException("unknown exception type", e);
  }

  public static String capital(@Nullable String message) {
    String text = String.valueOf(message);
    return Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }

  private static String noConnection(ConnectionLostException e, String option) {
    String message = capital(e.getMessage());
    String advice = "";
    if (e.hasMet(Obstacle.HTTP_PORT)) {
      advice = " At etcd's port, use \"conclave key\" for keys, and etcdctl to change members.";
    } else if (e.hasMet(Obstacle.CONNECTION_REFUSED)) {
      advice =
          " Start a server with \"conclave server\", or choose another with "
              + option
              + " host:port.";
    } else if (e.hasMet(Obstacle.NO_SUCH_HOST)) {
      advice = " Check the host in " + option + " host:port.";
    } else if (e.hasMet(Obstacle.CLOSED)) {
      advice = " \"conclave status\" shows whether there is a leader.";
    }
    return message + "." + advice;
  }

  /** Returns the causes that BADARGUMENTS can have for a path. The protocol names none. */
  public static String badArguments(OpCode op, String path) {
    if (path.startsWith(Paths.QUOTA + "/") && Quota.isLimits(Paths.name(path))) {
      return "A client quota needs a name with a scheme, or default, and has whole numbers for %s."
          .formatted(TenantLimit.keys(TenantLimit.OF_CLIENTS));
    }
    if (TenantSpec.nameAt(path) != null) {
      return "Define tenants with \"conclave tenant apply\".";
    }
    return "Its arguments are wrong, or its tenant or the tree (maxTreeBytes) is full; \"conclave status\" and the leader's log name the limit."
        + (op.createsZnode() ? " " + SequenceCounter.cureFor(path) + "." : "");
  }

  public static String refusal(OpCode op, String path, ErrorCode error, String message) {
    return switch (error) {
      case NO_NODE ->
          op.createsZnode()
              ? Paths.parent(path) + " does not exist" + WITH_PARENTS
              : path + " does not exist.";
      case NODE_EXISTS -> path + " already exists; use \"conclave set\" to change its data.";
      case NOT_EMPTY -> path + " has children; \"delete -r\" deletes them, too.";
      case BAD_VERSION ->
          path
              + " does not have the version given with -v; see \"conclave stat "
              + PathText.inCommand(path)
              + "\".";
      case NO_AUTH ->
          "Not permitted on "
              + path
              + "; an ACL or a setting protect.* refuses this client. \"conclave shell whoami\" shows its logins.";
      case AUTH_FAILED -> "The server refused the credentials given with --auth.";
      case INVALID_ACL ->
          "The server does not accept that ACL; use the form scheme:id:cdrwa, as in"
              + " world:anyone:cdrwa.";
      case NO_CHILDREN_FOR_EPHEMERALS ->
          Paths.parent(path) + " is ephemeral, and ephemeral znodes can't have children.";
      case UNIMPLEMENTED ->
          "The server does not support "
              + op
              + "; TTL znodes need zookeeper.extendedTypesEnabled=true on the servers.";
      case BAD_ARGUMENTS -> "The server refused " + path + ". " + badArguments(op, path);
      case QUOTA_EXCEEDED -> "The quota that applies to " + path + " is exceeded.";
      case NOT_READ_ONLY -> "The server has lost its quorum and refuses writes; try again later.";
      case THROTTLED_OP -> "The server is overloaded and refused the request; try again.";
      default -> "The server refused: " + message + ".";
    };
  }
}
