package conclave.cli.shell.session;

import conclave.admin.subtree.TreeWalk;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.Denial;
import conclave.cli.common.ExitCode;
import conclave.cli.common.Explain;
import conclave.cli.common.PathText;
import conclave.client.ChildPage;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.ConnectString;
import conclave.client.ConnectionLostException;
import conclave.client.RefusedException;
import conclave.client.SessionEndedException;
import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.server.config.Guess;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Creates messages for refused requests. They begin with zkCli's text, which scripts search for,
 * and continue with advice.
 */
public final class Refusals {
  /** The time limit for requests that only improve a message. */
  private static final Duration FOR_A_HINT = Duration.ofMillis(500);

  private Refusals() {}

  public static CommandFailure failure(Shell shell, ConclaveException e) {
    if (e instanceof RefusedException refused
        && refused.error() == ErrorCode.NO_AUTH
        && refused.op() != OpCode.RECONFIG) {
      return new CommandFailure(ExitCode.REFUSED, denied(shell, refused.op(), refused.path()), e);
    }
    if (shell.isPlain()) {
      return e instanceof RefusedException refused && refused.error() == ErrorCode.NO_NODE
          ? new CommandFailure(ExitCode.REFUSED, noNode(shell, refused.op(), refused.path()), e)
          : Explain.failure(e);
    }
    if (e instanceof RefusedException refused) {
      return new CommandFailure(ExitCode.REFUSED, text(shell, refused), e);
    }
    if (e instanceof SessionEndedException) {
      return new CommandFailure(
          ExitCode.NO_CONNECTION,
          "The session has ended, and its ephemeral znodes were deleted. Unanswered requests may or may"
              + " not have been applied. \"connect\" starts a new session.",
          e);
    }
    if (e instanceof ConnectionLostException) {
      return new CommandFailure(
          ExitCode.NO_CONNECTION,
          capital(Shell.sentence(String.valueOf(e.getMessage())))
              + " Check that the server is running, or use \"connect host:port\" to try another.",
          e);
    }
    return Explain.failure(e);
  }

  /** Returns the message for NOAUTH, with what the server reveals about its cause. */
  public static String denied(Shell shell, OpCode op, String path) {
    ConclaveClient client = shell.clientOrNull();
    Denial denial = client == null ? new Denial("", null) : Denial.of(client, op, path);
    return shell.isPlain()
        ? denial.message(path)
        : "Insufficient permission : " + path + denial.text("\"addauth digest user:password\"");
  }

  private static String capital(String text) {
    return text.isEmpty() ? text : Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }

  private static String text(Shell shell, RefusedException e) {
    if (e.op() == OpCode.RECONFIG) {
      return ofReconfig(e.error(), String.valueOf(e.getMessage()));
    }
    String path = e.path();
    return switch (e.error()) {
      case NO_NODE -> noNode(shell, e.op(), path);
      case NODE_EXISTS ->
          "Node already exists: "
              + path
              + "; \"set "
              + PathText.inCommand(path)
              + " DATA\" changes its data.";
      case NOT_EMPTY ->
          "Node not empty: "
              + path
              + "; \"deleteall "
              + PathText.inCommand(path)
              + "\" deletes all below it too.";
      case BAD_VERSION ->
          "version No is not valid : "
              + path
              + "; the znode has a different version, which \"stat "
              + PathText.inCommand(path)
              + "\" shows.";
      case INVALID_ACL ->
          "Acl is not valid : "
              + path
              + "; use the form scheme:id:cdrwa, as in world:anyone:r. The scheme auth needs an earlier"
              + " addauth.";
      case NO_CHILDREN_FOR_EPHEMERALS ->
          "Ephemerals cannot have children: "
              + path
              + "; "
              + Paths.parent(path)
              + " is an ephemeral znode.";
      case NOT_READ_ONLY ->
          "Not a read-only call: "
              + path
              + "; the server has lost its quorum and accepts only reads.";
      case BAD_ARGUMENTS ->
          "Arguments are not valid : %s. %s".formatted(path, Explain.badArguments(e.op(), path));
      case QUOTA_EXCEEDED ->
          "Quota has exceeded : " + path + "; \"listquota\" shows the limit above it.";
      case NO_WATCHER -> noWatcher(path);
      default -> Explain.refusal(e.op(), path, e.error(), String.valueOf(e.getMessage()));
    };
  }

  /**
   * Returns the message for a refused reconfig. It has no path, so zkCli's text ends where the path
   * would be. "commmitted" is spelled as in zkCli.
   */
  public static String ofReconfig(ErrorCode error, String message) {
    return switch (error) {
      case BAD_VERSION ->
          "version No is not valid : the configuration does not have the version given with -v;"
              + " \"config\" shows it in the last line.";
      case BAD_ARGUMENTS ->
          "Arguments are not valid : write a server as"
              + " server.ID=host:port1:port2[:role];[host:]port3, with unique addresses. At least"
              + " two voters must remain (one with standaloneEnabled=false). An ensemble with"
              + " groups or weights accepts only -file or -members.";
      // ZooKeeper's response to an id that is not a number.
      case MARSHALLING_ERROR ->
          "KeeperErrorCode = MarshallingError; the server can't parse the request: ids are numbers, as"
              + " in \"reconfig -remove 3\" and \"reconfig -add server.3=host:port1:port2;port3\".";
      case NO_AUTH ->
          "Insufficient permission : reconfig needs WRITE permission on "
              + Paths.CONFIG
              + ", which by default only the super user has: \"addauth digest super:password\".";
      case RECONFIG_IN_PROGRESS ->
          "Another reconfiguration is in progress -- concurrent reconfigs not supported (yet); try again when \"config\" shows its result.";
      case NEW_CONFIG_NO_QUORUM ->
          "No quorum of new config is connected and up-to-date with the leader of last commmitted"
              + " config - try invoking reconfiguration after new servers are connected and synced.";
      case RECONFIG_DISABLED ->
          "KeeperErrorCode = Reconfig is disabled; set reconfigEnabled=true in the zoo.cfg of all"
              + " servers.";
      case UNIMPLEMENTED ->
          "KeeperErrorCode = Unimplemented; Conclave servers and standalone ZooKeeper servers don't"
              + " support reconfig: change the server.N lines in each zoo.cfg and restart the"
              + " servers one by one.";
      case NOT_READ_ONLY ->
          "Not a read-only call: the server has lost its quorum and accepts only reads; try again when"
              + " there is a quorum.";
      default -> Explain.refusal(OpCode.RECONFIG, Paths.CONFIG, error, message);
    };
  }

  /** Returns the message for a missing znode when no exception reported it. */
  public static CommandFailure noNode(Shell shell, String path) {
    return new CommandFailure(ExitCode.REFUSED, noNode(shell, OpCode.EXISTS, path));
  }

  public static String noWatcher(String path) {
    return "KeeperErrorCode = No such watcher for "
        + path
        + "; this session has no such watch on that znode.";
  }

  private static String noNode(Shell shell, OpCode op, String path) {
    boolean creates = op.createsZnode();
    // For a failed create, the parent is missing, but zkCli's message contains the new znode.
    String absent = creates ? Paths.parent(path) : path;
    String zkCli = "Node does not exist: " + path;
    if (absent.equals(Paths.ROOT)) {
      String chroot = ConnectString.parse(shell.servers()).chroot() + " does not exist.";
      return shell.isPlain() ? "The chroot " + chroot : zkCli + "; the chroot " + chroot;
    }
    String near = near(shell, absent);
    String hint = near == null ? "" : "; did you mean " + near + "?";
    if (shell.isPlain()) {
      String advice = creates ? Explain.WITH_PARENTS : ".";
      return absent + " does not exist" + (near == null ? advice : hint);
    }
    String parent = creates ? "; its parent " + absent + " does not exist" : "";
    return zkCli + parent + (near == null ? "." : hint);
  }

  /** Returns a sibling of the missing znode with a similar name, or null. */
  private static @Nullable String near(Shell shell, String path) {
    ConclaveClient client = shell.clientOrNull();
    if (client == null || path.equals(Paths.ROOT)) {
      return null;
    }
    String parent = Paths.parent(path);
    try {
      ChildPage there =
          client
              .within(FOR_A_HINT)
              .getChildrenPage(parent, "", TreeWalk.PAGE, false)
              .join()
              .value()
              .orElse(null);
      String name = there == null ? null : Guess.nearest(Paths.name(path), there.names());
      return name == null ? null : Paths.child(parent, name);
    } catch (CompletionException | CancellationException noHint) {
      return null;
    }
  }
}
