package conclave.client;

import conclave.protocol.ErrorCode;
import org.jspecify.annotations.Nullable;

/** The reason why a server has refused a request, if it is the state of the tree. */
public enum Refusal {
  /** The znode, or the parent of the new one, does not exist. */
  NO_NODE(ErrorCode.NO_NODE),
  /** The new znode exists already. */
  NODE_EXISTS(ErrorCode.NODE_EXISTS),
  /** The znode has another version than the expected one. */
  BAD_VERSION(ErrorCode.BAD_VERSION),
  /** The znode has children and can't be deleted. */
  NOT_EMPTY(ErrorCode.NOT_EMPTY),
  /** The parent is ephemeral and can't have children. */
  NO_CHILDREN_FOR_EPHEMERALS(ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);

  private final ErrorCode code;

  Refusal(ErrorCode code) {
    this.code = code;
  }

  ErrorCode code() {
    return code;
  }

  /** Null for any other error. */
  static @Nullable Refusal of(ErrorCode code) {
    return switch (code) {
      case NO_NODE -> NO_NODE;
      case NODE_EXISTS -> NODE_EXISTS;
      case BAD_VERSION -> BAD_VERSION;
      case NOT_EMPTY -> NOT_EMPTY;
      case NO_CHILDREN_FOR_EPHEMERALS -> NO_CHILDREN_FOR_EPHEMERALS;
      default -> null;
    };
  }
}
