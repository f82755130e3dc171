package conclave.protocol;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The types of requests and transactions; the numbers are ZooKeeper's, except those of {@linkplain
 * #isExtension extensions}.
 *
 * <p>This is the only table of what each operation is. Other code asks it, and keeps no list of
 * operations. {@link Request#setsWatches} and {@link Request#ephemeralCount} add what depends on a
 * request's arguments.
 */
public enum OpCode {
  NOTIFICATION(0, Kind.NO_REQUEST, Sent.NEVER, Effect.NONE),
  CREATE(1, Kind.WRITE, Sent.ALONE_OR_IN_MULTI, Effect.CREATES_ZNODE),
  DELETE(2, Kind.WRITE, Sent.ALONE_OR_IN_MULTI, Effect.NONE),
  EXISTS(3, Kind.POINT_READ, Sent.ALONE_OR_IN_MULTI, Effect.MAY_SET_WATCH),
  GET_DATA(4, Kind.POINT_READ, Sent.ALONE_OR_IN_MULTI, Effect.MAY_SET_WATCH),
  SET_DATA(5, Kind.WRITE, Sent.ALONE_OR_IN_MULTI, Effect.NONE),
  GET_ACL(6, Kind.POINT_READ, Sent.ALONE, Effect.NONE),
  SET_ACL(7, Kind.WRITE, Sent.ALONE, Effect.NONE),
  GET_CHILDREN(8, Kind.READ, Sent.ALONE_OR_IN_MULTI, Effect.MAY_SET_WATCH),
  SYNC(9, Kind.SYNC, Sent.ALONE, Effect.NONE),
  PING(11, Kind.CONNECTION, Sent.ALONE, Effect.NONE),
  GET_CHILDREN2(12, Kind.READ, Sent.ALONE_OR_IN_MULTI, Effect.MAY_SET_WATCH),
  CHECK(13, Kind.WRITE, Sent.IN_MULTI, Effect.NONE),
  MULTI(14, Kind.WRITE, Sent.ALONE, Effect.NONE),
  CREATE2(15, Kind.WRITE, Sent.ALONE_OR_IN_MULTI, Effect.CREATES_ZNODE),
  RECONFIG(16, Kind.WRITE, Sent.ALONE, Effect.NONE),
  CHECK_WATCHES(17, Kind.READ, Sent.ALONE, Effect.NONE),
  REMOVE_WATCHES(18, Kind.CONNECTION, Sent.ALONE, Effect.NONE),
  CREATE_CONTAINER(19, Kind.WRITE, Sent.ALONE_OR_IN_MULTI, Effect.CREATES_ZNODE),
  DELETE_CONTAINER(20, Kind.WRITE, Sent.NEVER, Effect.NONE),
  CREATE_TTL(21, Kind.WRITE, Sent.ALONE_OR_IN_MULTI, Effect.CREATES_ZNODE),
  MULTI_READ(22, Kind.READ, Sent.ALONE, Effect.NONE),
  AUTH(100, Kind.CONNECTION, Sent.ALONE, Effect.NONE),
  SET_WATCHES(101, Kind.CONNECTION, Sent.ALONE, Effect.SETS_WATCHES),
  SASL(102, Kind.CONNECTION, Sent.ALONE, Effect.NONE),
  GET_EPHEMERALS(103, Kind.READ, Sent.ALONE, Effect.NONE),
  GET_ALL_CHILDREN_NUMBER(104, Kind.POINT_READ, Sent.ALONE, Effect.NONE),
  SET_WATCHES2(105, Kind.CONNECTION, Sent.ALONE, Effect.SETS_WATCHES),
  ADD_WATCH(106, Kind.CONNECTION, Sent.ALONE, Effect.SETS_WATCHES),
  WHO_AM_I(107, Kind.READ, Sent.ALONE, Effect.NONE),
  CREATE_SESSION(-10, Kind.WRITE, Sent.NEVER, Effect.NONE),
  CLOSE_SESSION(-11, Kind.WRITE, Sent.ALONE, Effect.NONE),
  ERROR(-1, Kind.NO_REQUEST, Sent.NEVER, Effect.NONE),
  FILTERED_LIST(500, Kind.READ, Sent.ALONE_OR_IN_MULTI, Effect.MAY_SET_WATCH),
  CHECK_NOT_EXISTS(501, Kind.WRITE, Sent.ALONE_OR_IN_MULTI, Effect.NONE),
  CREATE_IF_NOT_EXISTS(502, Kind.WRITE, Sent.ALONE_OR_IN_MULTI, Effect.CREATES_ZNODE),
  REMOVE_RECURSIVE(503, Kind.WRITE, Sent.ALONE_OR_IN_MULTI, Effect.NONE),
  CHECK_STAT(504, Kind.WRITE, Sent.ALONE_OR_IN_MULTI, Effect.NONE),
  TRY_REMOVE(505, Kind.WRITE, Sent.ALONE_OR_IN_MULTI, Effect.NONE),
  LIST_WITH_DATA(506, Kind.READ, Sent.ALONE_OR_IN_MULTI, Effect.MAY_SET_WATCH),
  LIST_RECURSIVE(507, Kind.READ, Sent.ALONE_OR_IN_MULTI, Effect.NONE),
  GET_CHILDREN_PAGE(800, Kind.READ, Sent.ALONE, Effect.MAY_SET_WATCH),
  GET_OWNER(801, Kind.POINT_READ, Sent.ALONE, Effect.NONE);

  /** How a server processes the operation. */
  private enum Kind {
    /** Becomes a transaction, or a part of one. */
    WRITE,
    /** Is ordered with the writes, without a transaction. */
    SYNC,
    /** Reads one znode, and nothing else. */
    POINT_READ,
    /** Reads many znodes, or the state of the connection. */
    READ,
    /** Keeps the connection alive, or changes its identities or watches. */
    CONNECTION,
    /** Occurs only in replies and transactions. */
    NO_REQUEST
  }

  /** How clients may send the operation. For a read, the multi is a multiRead. */
  private enum Sent {
    ALONE,
    IN_MULTI,
    ALONE_OR_IN_MULTI,
    NEVER
  }

  /** What the operation adds to the server's state. A multi has the effects of its parts. */
  private enum Effect {
    NONE,
    CREATES_ZNODE,
    /** Sets a watch if the request's flag asks for one. */
    MAY_SET_WATCH,
    SETS_WATCHES
  }

  private static final int LOWEST =
      Arrays.stream(values()).mapToInt(OpCode::code).min().orElseThrow();
  private static final int HIGHEST =
      Arrays.stream(values()).mapToInt(OpCode::code).max().orElseThrow();
  private static final @Nullable OpCode[] BY_CODE = new @Nullable OpCode[HIGHEST - LOWEST + 1];

  static {
    for (OpCode op : values()) {
      BY_CODE[op.code - LOWEST] = op;
    }
  }

  private final int code;
  private final Kind kind;
  private final Sent sent;
  private final Effect effect;

  OpCode(int code, Kind kind, Sent sent, Effect effect) {
    this.code = code;
    this.kind = kind;
    this.sent = sent;
    this.effect = effect;
  }

  public int code() {
    return code;
  }

  /**
   * Whether ZooKeeper lacks the operation: 500 to 507 are ClickHouse Keeper's, those from 800
   * Conclave's. An extension is never the type of a transaction.
   */
  public boolean isExtension() {
    return code >= FILTERED_LIST.code;
  }

  /** Whether the leader orders the operation: a write or a sync. */
  public boolean isOrdered() {
    return kind == Kind.WRITE || kind == Kind.SYNC;
  }

  /** Whether the client's server answers the operation and changes nothing but a watch. */
  public boolean isRead() {
    return kind == Kind.POINT_READ || kind == Kind.READ;
  }

  /** Whether the reply depends on one znode only, so that it is cheap to compute again. */
  public boolean isPointRead() {
    return kind == Kind.POINT_READ;
  }

  /** Whether a client may send the operation again after it has lost the connection. */
  public boolean isRepeatable() {
    return isRead() || kind == Kind.SYNC || effect == Effect.SETS_WATCHES;
  }

  /** Whether clients may send the operation as a request of its own. */
  public boolean isClientRequest() {
    return sent == Sent.ALONE || sent == Sent.ALONE_OR_IN_MULTI;
  }

  /** Whether a multi may contain the operation. */
  public boolean isAllowedInMulti() {
    return isPart() && kind == Kind.WRITE;
  }

  /** Whether a multiRead may contain the operation. */
  public boolean isAllowedInMultiRead() {
    return isPart() && isRead();
  }

  private boolean isPart() {
    return sent == Sent.IN_MULTI || sent == Sent.ALONE_OR_IN_MULTI;
  }

  /** Whether the operation creates a znode at its path, which may be ephemeral. */
  public boolean createsZnode() {
    return effect == Effect.CREATES_ZNODE;
  }

  /** Whether the operation sets watches, given the request's watch flag. */
  boolean setsWatches(boolean watch) {
    return effect == Effect.SETS_WATCHES || watch && effect == Effect.MAY_SET_WATCH;
  }

  /** The type with this number, or null. */
  public static @Nullable OpCode of(int code) {
    return code >= LOWEST && code <= HIGHEST ? BY_CODE[code - LOWEST] : null;
  }
}
