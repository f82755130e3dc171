package conclave.client;

import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import java.util.Locale;

/** The words for requests and refusals in the messages of exceptions. */
final class Wording {
  private Wording() {}

  /** Names a request as the client's methods do, such as {@code getData /config}. */
  static String request(OpCode op, String path) {
    return path.isEmpty() ? method(op) : method(op) + " " + path;
  }

  private static String method(OpCode op) {
    return switch (op) {
      case CREATE2, CREATE_CONTAINER, CREATE_TTL -> "create";
      case GET_CHILDREN2 -> "getChildren";
      case GET_ALL_CHILDREN_NUMBER -> "countDescendants";
      case MULTI -> "the transaction";
      case MULTI_READ -> "the batch of reads";
      case AUTH -> "addAuth";
      case RECONFIG -> "reconfigure";
      default -> camelCase(op.name());
    };
  }

  private static String camelCase(String constant) {
    StringBuilder name = new StringBuilder();
    for (String word : constant.toLowerCase(Locale.ROOT).split("_", -1)) {
      name.append(name.isEmpty() ? word.charAt(0) : Character.toUpperCase(word.charAt(0)));
      name.append(word, 1, word.length());
    }
    return name.toString();
  }

  /** Says why a server has refused a request. */
  static String refusal(OpCode op, ErrorCode error) {
    return switch (error) {
      case NO_NODE ->
          op.createsZnode()
              ? "its parent does not exist; createWithParents creates missing parents"
              : "the znode does not exist";
      case NODE_EXISTS -> "the znode already exists";
      case BAD_VERSION -> "the znode does not have the expected version";
      case NOT_EMPTY -> "the znode has children; deleteTree deletes them, too";
      case NO_CHILDREN_FOR_EPHEMERALS -> "its parent is ephemeral, and so can't have children";
      case NO_AUTH -> "this client lacks the permission";
      case INVALID_ACL -> "the ACL is malformed, or needs a login that this client lacks";
      case AUTH_FAILED -> "the credentials are wrong";
      case SESSION_CLOSED_REQUIRE_SASL_AUTH -> "the server requires a login";
      case QUOTA_EXCEEDED -> "it would exceed a quota";
      case THROTTLED_OP, REQUEST_TIMEOUT, OPERATION_TIMEOUT -> "the server is overloaded";
      case NOT_READ_ONLY -> "the server has no quorum, and answers only reads";
      case UNIMPLEMENTED -> "the server does not support it, or has it turned off";
      case BAD_ARGUMENTS -> "an argument is invalid, or exceeds a limit of the server";
      case MARSHALLING_ERROR -> "the server can't decode it";
      case SESSION_EXPIRED, UNKNOWN_SESSION -> "the session has expired";
      case SESSION_MOVED -> "the session has moved to another server";
      case EPHEMERAL_ON_LOCAL_SESSION -> "a local session can't have ephemeral znodes";
      case NO_WATCHER -> "there is no such watch";
      case RECONFIG_DISABLED -> "the servers don't have reconfigEnabled=true";
      case RECONFIG_IN_PROGRESS -> "another change of the members is in progress";
      case NEW_CONFIG_NO_QUORUM -> "too few of the new members are connected to the leader";
      default -> "the server reported an error";
    };
  }
}
