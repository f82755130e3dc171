package conclave.protocol;

/** The reason why a request failed; the numbers are ZooKeeper's. */
public enum ErrorCode {
  OK(0),
  SYSTEM_ERROR(-1),
  RUNTIME_INCONSISTENCY(-2),
  DATA_INCONSISTENCY(-3),
  CONNECTION_LOSS(-4),
  MARSHALLING_ERROR(-5),
  UNIMPLEMENTED(-6),
  OPERATION_TIMEOUT(-7),
  BAD_ARGUMENTS(-8),
  UNKNOWN_SESSION(-12),
  NEW_CONFIG_NO_QUORUM(-13),
  RECONFIG_IN_PROGRESS(-14),
  API_ERROR(-100),
  NO_NODE(-101),
  NO_AUTH(-102),
  BAD_VERSION(-103),
  NO_CHILDREN_FOR_EPHEMERALS(-108),
  NODE_EXISTS(-110),
  NOT_EMPTY(-111),
  SESSION_EXPIRED(-112),
  INVALID_CALLBACK(-113),
  INVALID_ACL(-114),
  AUTH_FAILED(-115),
  SESSION_MOVED(-118),
  NOT_READ_ONLY(-119),
  EPHEMERAL_ON_LOCAL_SESSION(-120),
  NO_WATCHER(-121),
  REQUEST_TIMEOUT(-122),
  RECONFIG_DISABLED(-123),
  SESSION_CLOSED_REQUIRE_SASL_AUTH(-124),
  QUOTA_EXCEEDED(-125),
  THROTTLED_OP(-127);

  private static final ErrorCode[] ALL = values();

  private final int code;

  ErrorCode(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /**
   * The closest error that every client knows. Many clients fail for good on an unknown code below
   * &minus;119: kazoo ends its connection loop, node-zookeeper-client the whole process.
   */
  public ErrorCode forOldClients() {
    return switch (this) {
      case UNKNOWN_SESSION -> SESSION_EXPIRED;
      case EPHEMERAL_ON_LOCAL_SESSION, QUOTA_EXCEEDED -> BAD_ARGUMENTS;
      case NO_WATCHER -> NO_NODE;
      case REQUEST_TIMEOUT, THROTTLED_OP -> OPERATION_TIMEOUT;
      case RECONFIG_DISABLED, NEW_CONFIG_NO_QUORUM, RECONFIG_IN_PROGRESS -> UNIMPLEMENTED;
      case SESSION_CLOSED_REQUIRE_SASL_AUTH -> AUTH_FAILED;
      default -> this;
    };
  }

  /** The error with this number, or {@link #SYSTEM_ERROR} for an unknown number. */
  public static ErrorCode of(int code) {
    for (ErrorCode error : ALL) {
      if (error.code == code) {
        return error;
      }
    }
    return SYSTEM_ERROR;
  }
}
