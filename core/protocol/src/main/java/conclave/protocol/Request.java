package conclave.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client's request: one record for each kind, with the encoding that follows the request header
 * {@code (xid int, type int)}.
 *
 * <p>{@link #read} decodes every operation that clients may send; {@link #write} is its inverse.
 * Unexpected nulls fail as in ZooKeeper: a read with a null path is malformed, while a write with
 * one is decoded with the path {@link JuteReader#NULL_STRING}, and fails later.
 */
public sealed interface Request {

  /** The type in the request header. */
  OpCode op();

  /** Writes the body. */
  void write(JuteWriter out);

  /** The watch flag of a read; false for a request that has no such flag. */
  default boolean watch() {
    return false;
  }

  /** Whether the request sets watches if it succeeds. */
  default boolean setsWatches() {
    return op().setsWatches(watch());
  }

  /** The number of ephemeral znodes that the request creates if it succeeds. */
  default int ephemeralCount() {
    return 0;
  }

  /** The operations of a multi or multiRead; otherwise the request itself. */
  default List<Request> parts() {
    return List.of(this);
  }

  /** Whether ZooKeeper lacks the operation, or one of its parts. */
  default boolean usesExtension() {
    return op().isExtension();
  }

  /** Reads of a znode's children, whose watch is a child watch. */
  sealed interface OfChildren extends OfPath {}

  /** Requests on a single znode. */
  sealed interface OfPath extends Request {
    String path();
  }

  /**
   * create, create2, createContainer, createTTL and createIfNotExists, distinguished by {@code op}.
   *
   * @param acl null is invalid, and inside a multi fails differently from an empty list
   * @param ttlMs 0 unless {@code op} is {@link OpCode#CREATE_TTL}
   */
  record Create(
      OpCode op,
      String path,
      byte @Nullable [] data,
      @Nullable List<Acl> acl,
      int flags,
      long ttlMs)
      implements OfPath {
    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      out.writeBuffer(data);
      Acl.writeList(out, acl);
      out.writeInt(flags);
      if (op == OpCode.CREATE_TTL) {
        out.writeLong(ttlMs);
      }
    }

    @Override
    public int ephemeralCount() {
      CreateMode mode = CreateMode.of(flags);
      return mode != null && mode.isEphemeral() ? 1 : 0;
    }

    static Create read(OpCode op, JuteReader in) {
      return new Create(
          op,
          in.readAnyString(),
          in.readBuffer(),
          in.readNullableVector(Acl::read),
          in.readInt(),
          op == OpCode.CREATE_TTL ? in.readLong() : 0);
    }
  }

  /** delete; version &minus;1 matches any version. */
  record Delete(String path, int version) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.DELETE;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      out.writeInt(version);
    }
  }

  /**
   * The server's request to delete an empty container or an expired TTL znode; clients may not send
   * it.
   */
  record DeleteContainer(String path) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.DELETE_CONTAINER;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
    }
  }

  record SetData(String path, byte @Nullable [] data, int version) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.SET_DATA;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      out.writeBuffer(data);
      out.writeInt(version);
    }
  }

  record SetAcl(String path, List<Acl> acl, int version) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.SET_ACL;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      Acl.writeList(out, acl);
      out.writeInt(version);
    }
  }

  /** check, which exists only inside a multi. */
  record Check(String path, int version) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.CHECK;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      out.writeInt(version);
    }
  }

  record Exists(String path, boolean watch) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.EXISTS;
    }

    @Override
    public void write(JuteWriter out) {
      writeWatched(out, path, watch);
    }
  }

  record GetData(String path, boolean watch) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.GET_DATA;
    }

    @Override
    public void write(JuteWriter out) {
      writeWatched(out, path, watch);
    }
  }

  /** getChildren and getChildren2, distinguished by {@code op}. */
  record GetChildren(OpCode op, String path, boolean watch) implements OfChildren {
    @Override
    public void write(JuteWriter out) {
      writeWatched(out, path, watch);
    }
  }

  record GetAcl(String path) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.GET_ACL;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
    }
  }

  record Sync(String path) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.SYNC;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
    }
  }

  record GetEphemerals(String prefix) implements Request {
    @Override
    public OpCode op() {
      return OpCode.GET_EPHEMERALS;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(prefix);
    }
  }

  record GetAllChildrenNumber(String path) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.GET_ALL_CHILDREN_NUMBER;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
    }
  }

  /** Reads a znode's {@link EphemeralOwner}, which a stat hides for containers and TTLs. */
  record GetOwner(String path) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.GET_OWNER;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
    }
  }

  record WhoAmI() implements Request {
    @Override
    public OpCode op() {
      return OpCode.WHO_AM_I;
    }

    @Override
    public void write(JuteWriter out) {}
  }

  record Ping() implements Request {
    @Override
    public OpCode op() {
      return OpCode.PING;
    }

    @Override
    public void write(JuteWriter out) {}
  }

  /**
   * reconfig: changes the ensemble's members.
   *
   * @param configVersion the expected version of the current configuration, &minus;1 for any
   */
  record Reconfig(
      @Nullable String joiningServers,
      @Nullable String leavingServers,
      @Nullable String newMembers,
      long configVersion)
      implements Request {
    @Override
    public OpCode op() {
      return OpCode.RECONFIG;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(joiningServers);
      out.writeString(leavingServers);
      out.writeString(newMembers);
      out.writeLong(configVersion);
    }
  }

  /** checkWatches and removeWatches, distinguished by {@code op}. */
  record Watches(OpCode op, String path, int watcherType) implements OfPath {
    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      out.writeInt(watcherType);
    }
  }

  /**
   * setWatches and setWatches2: restores a client's watches after it has reconnected.
   *
   * @param relativeZxid the newest zxid that the client has seen
   */
  record SetWatches(
      OpCode op,
      long relativeZxid,
      List<String> data,
      List<String> exist,
      List<String> child,
      List<String> persistent,
      List<String> persistentRecursive)
      implements Request {
    @Override
    public void write(JuteWriter out) {
      out.writeLong(relativeZxid);
      out.writeVector(data, JuteWriter::writeString);
      out.writeVector(exist, JuteWriter::writeString);
      out.writeVector(child, JuteWriter::writeString);
      if (op == OpCode.SET_WATCHES2) {
        out.writeVector(persistent, JuteWriter::writeString);
        out.writeVector(persistentRecursive, JuteWriter::writeString);
      }
    }

    static SetWatches read(OpCode op, JuteReader in) {
      boolean two = op == OpCode.SET_WATCHES2;
      return new SetWatches(
          op,
          in.readLong(),
          readPaths(in, JuteReader::readString),
          readPaths(in, JuteReader::readString),
          readPaths(in, JuteReader::readString),
          two ? readPaths(in, JuteReader::readAnyString) : List.of(),
          two ? readPaths(in, JuteReader::readAnyString) : List.of());
    }

    private static List<String> readPaths(JuteReader in, Function<JuteReader, String> path) {
      List<String> paths = in.readNullableVector(path);
      if (paths == null) {
        throw new MalformedRecordException("unexpected null list, position=" + in.position());
      }
      return paths;
    }
  }

  /** addWatch; mode 0 is persistent, 1 persistent recursive, any other is refused. */
  record AddWatch(String path, int mode) implements OfPath {
    public static final int PERSISTENT = 0;
    public static final int PERSISTENT_RECURSIVE = 1;

    @Override
    public OpCode op() {
      return OpCode.ADD_WATCH;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      out.writeInt(mode);
    }
  }

  record Auth(int type, String scheme, byte @Nullable [] auth) implements Request {
    @Override
    public OpCode op() {
      return OpCode.AUTH;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeInt(type);
      out.writeString(scheme);
      out.writeBuffer(auth);
    }
  }

  record Sasl(byte @Nullable [] token) implements Request {
    @Override
    public OpCode op() {
      return OpCode.SASL;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeBuffer(token);
    }
  }

  /** The server's request to create a session. */
  record CreateSession(int timeoutMs) implements Request {
    @Override
    public OpCode op() {
      return OpCode.CREATE_SESSION;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeInt(timeoutMs);
    }
  }

  /** The end of a session, requested by its client or, after a timeout, by the server. */
  record CloseSession() implements Request {
    @Override
    public OpCode op() {
      return OpCode.CLOSE_SESSION;
    }

    @Override
    public void write(JuteWriter out) {}
  }

  /**
   * Requires that the znode is missing or, unless {@code version} is &minus;1, has another version.
   */
  record CheckNotExists(String path, int version) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.CHECK_NOT_EXISTS;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      out.writeInt(version);
    }
  }

  /** Requires a version, and every field of {@code stat} that is not &minus;1. */
  record CheckStat(String path, int version, Stat stat) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.CHECK_STAT;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      out.writeInt(version);
      stat.write(out);
    }

    /** Whether a znode with this metadata passes the check. */
    public boolean accepts(Stat actual) {
      return matches(version, actual.version())
          && matches(stat.czxid(), actual.czxid())
          && matches(stat.mzxid(), actual.mzxid())
          && matches(stat.ctimeMs(), actual.ctimeMs())
          && matches(stat.mtimeMs(), actual.mtimeMs())
          && matches(stat.version(), actual.version())
          && matches(stat.cversion(), actual.cversion())
          && matches(stat.aversion(), actual.aversion())
          && matches(stat.ephemeralOwner(), actual.ephemeralOwner())
          && matches(stat.dataLength(), actual.dataLength())
          && matches(stat.numChildren(), actual.numChildren())
          && matches(stat.pzxid(), actual.pzxid());
    }

    private static boolean matches(long expected, long actual) {
      return expected == -1 || expected == actual;
    }
  }

  /**
   * A delete that changes nothing if the znode is missing, has another version, or has children.
   */
  record TryRemove(String path, int version) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.TRY_REMOVE;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      out.writeInt(version);
    }
  }

  /**
   * Deletes a subtree, if it exists and has at most {@code limit} znodes; that number is unsigned.
   */
  record RemoveRecursive(String path, int limit) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.REMOVE_RECURSIVE;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      out.writeInt(limit);
    }
  }

  /** Lists up to {@code limit} descendants, breadth first; that number is unsigned. */
  record ListRecursive(String path, int limit) implements OfPath {
    @Override
    public OpCode op() {
      return OpCode.LIST_RECURSIVE;
    }

    @Override
    public void write(JuteWriter out) {
      out.writeString(path);
      out.writeInt(limit);
    }
  }

  /** Lists children of one kind. Only {@link OpCode#LIST_WITH_DATA} has the last two fields. */
  record FilteredList(
      OpCode op, String path, boolean watch, ChildFilter filter, boolean withStat, boolean withData)
      implements OfChildren {
    @Override
    public void write(JuteWriter out) {
      writeWatched(out, path, watch);
      filter.write(out);
      if (op == OpCode.LIST_WITH_DATA) {
        out.writeBool(withStat);
        out.writeBool(withData);
      }
    }

    static FilteredList read(OpCode op, JuteReader in) {
      boolean hasFlags = op == OpCode.LIST_WITH_DATA;
      return new FilteredList(
          op,
          in.readString(),
          in.readBool(),
          ChildFilter.read(in),
          hasFlags && in.readBool(),
          hasFlags && in.readBool());
    }
  }

  /**
   * Lists the next children in {@link ChildOrder}.
   *
   * @param after the last name of the previous page, which need not exist; empty for the first page
   * @param limit at least 1; the server may return fewer children although more follow
   */
  record GetChildrenPage(String path, boolean watch, String after, int limit, boolean withStat)
      implements OfChildren {
    @Override
    public OpCode op() {
      return OpCode.GET_CHILDREN_PAGE;
    }

    @Override
    public void write(JuteWriter out) {
      writeWatched(out, path, watch);
      out.writeString(after);
      out.writeInt(limit);
      out.writeBool(withStat);
    }
  }

  /**
   * A malformed request of type {@code op}. It is answered in order with {@link
   * ErrorCode#MARSHALLING_ERROR}.
   *
   * @param takesZxid whether the failure uses up a zxid, as in ZooKeeper: true only for most multis
   */
  record Unreadable(OpCode op, boolean takesZxid) implements Request {
    public Unreadable(OpCode op) {
      this(op, op == OpCode.MULTI);
    }

    @Override
    public void write(JuteWriter out) {
      throw new IllegalStateException("cannot encode a malformed request: " + op);
    }
  }

  /** An atomic list of creates, deletes, setData and checks. */
  record Multi(List<Request> ops) implements Request {
    @Override
    public OpCode op() {
      return OpCode.MULTI;
    }

    @Override
    public List<Request> parts() {
      return ops;
    }

    @Override
    public boolean usesExtension() {
      for (Request op : ops) {
        if (op.usesExtension()) {
          return true;
        }
      }
      return false;
    }

    @Override
    public int ephemeralCount() {
      return ops.stream().mapToInt(Request::ephemeralCount).sum();
    }

    @Override
    public void write(JuteWriter out) {
      writeOps(out, ops);
    }
  }

  /**
   * A list of reads, each of which may fail separately.
   *
   * @param keepsTypes whether a failed read is answered with its own type and without a body, as by
   *     ClickHouse Keeper. ClickHouse fails on ZooKeeper's type &minus;1. Not encoded: the server
   *     sets it.
   */
  record MultiRead(List<Request> ops, boolean keepsTypes) implements Request {
    public MultiRead(List<Request> ops) {
      this(ops, false);
    }

    @Override
    public OpCode op() {
      return OpCode.MULTI_READ;
    }

    @Override
    public List<Request> parts() {
      return ops;
    }

    @Override
    public boolean setsWatches() {
      return ops.stream().anyMatch(Request::setsWatches);
    }

    /** ZooKeeper's client sends only getData and getChildren, without watches. */
    @Override
    public boolean usesExtension() {
      return setsWatches()
          || ops.stream()
              .anyMatch(op -> op.op() != OpCode.GET_DATA && op.op() != OpCode.GET_CHILDREN);
    }

    @Override
    public void write(JuteWriter out) {
      writeOps(out, ops);
    }
  }

  /**
   * Reads the body of a request of type {@code op}. Ignores trailing bytes, as ZooKeeper does.
   *
   * @throws MalformedRecordException if the bytes are malformed, or {@code op} can't be sent as a
   *     request
   */
  static Request read(OpCode op, JuteReader in) {
    return switch (op) {
      case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL, CREATE_IF_NOT_EXISTS ->
          Create.read(op, in);
      case DELETE -> new Delete(in.readAnyString(), in.readInt());
      case DELETE_CONTAINER -> new DeleteContainer(in.readAnyString());
      case EXISTS -> new Exists(in.readString(), in.readBool());
      case GET_DATA -> new GetData(in.readString(), in.readBool());
      case SET_DATA -> new SetData(in.readAnyString(), in.readBuffer(), in.readInt());
      case GET_ACL -> new GetAcl(in.readString());
      case SET_ACL -> new SetAcl(in.readAnyString(), Acl.readList(in), in.readInt());
      case GET_CHILDREN, GET_CHILDREN2 -> new GetChildren(op, in.readString(), in.readBool());
      case SYNC -> new Sync(in.readAnyString());
      case PING -> new Ping();
      case CHECK -> new Check(in.readAnyString(), in.readInt());
      case MULTI, MULTI_READ -> readMulti(op, in);
      case RECONFIG ->
          new Reconfig(
              in.readNullableString(),
              in.readNullableString(),
              in.readNullableString(),
              in.readLong());
      case CHECK_WATCHES, REMOVE_WATCHES -> new Watches(op, in.readAnyString(), in.readInt());
      case AUTH -> new Auth(in.readInt(), in.readAnyString(), in.readBuffer());
      case SET_WATCHES, SET_WATCHES2 -> SetWatches.read(op, in);
      case SASL -> new Sasl(in.readBuffer());
      case GET_EPHEMERALS -> new GetEphemerals(readPrefix(in));
      case GET_ALL_CHILDREN_NUMBER -> new GetAllChildrenNumber(in.readString());
      case ADD_WATCH -> new AddWatch(in.readAnyString(), in.readInt());
      case WHO_AM_I -> new WhoAmI();
      case CREATE_SESSION -> new CreateSession(in.readInt());
      case CLOSE_SESSION -> new CloseSession();
      case FILTERED_LIST, LIST_WITH_DATA -> FilteredList.read(op, in);
      case CHECK_NOT_EXISTS -> new CheckNotExists(in.readString(), in.readInt());
      case REMOVE_RECURSIVE -> new RemoveRecursive(in.readString(), in.readInt());
      case CHECK_STAT -> new CheckStat(in.readString(), in.readInt(), Stat.read(in));
      case TRY_REMOVE -> new TryRemove(in.readString(), in.readInt());
      case LIST_RECURSIVE -> new ListRecursive(in.readString(), in.readInt());
      case GET_OWNER -> new GetOwner(in.readString());
      case GET_CHILDREN_PAGE ->
          new GetChildrenPage(
              in.readString(), in.readBool(), in.readString(), in.readInt(), in.readBool());
      case NOTIFICATION, ERROR -> throw new MalformedRecordException("not a request: " + op);
    };
  }

  /** A null prefix means the same as an empty one. */
  private static String readPrefix(JuteReader in) {
    String prefix = in.readNullableString();
    return prefix == null ? "" : prefix;
  }

  private static void writeWatched(JuteWriter out, String path, boolean watch) {
    out.writeString(path);
    out.writeBool(watch);
  }

  private static void writeOps(JuteWriter out, List<Request> ops) {
    for (Request op : ops) {
      MultiHeader.write(out, op.op().code(), false, -1);
      op.write(out);
    }
    MultiHeader.writeEnd(out);
  }

  private static Request readMulti(OpCode kind, JuteReader in) {
    List<Request> ops = new ArrayList<>();
    EncodedParts encoded =
        kind == OpCode.MULTI_READ && in.remaining() >= EncodedParts.LEAST_BYTES
            ? new EncodedParts(in)
            : null;
    while (true) {
      int remainingBytes = in.remaining();
      MultiHeader header = MultiHeader.read(in);
      if (header.done()) {
        return kind == OpCode.MULTI
            ? new Multi(ops)
            : new MultiRead(encoded == null ? ops : encoded);
      }
      OpCode op = OpCode.of(header.type());
      if (op == null || !(op.isAllowedInMulti() || op.isAllowedInMultiRead())) {
        throw new MalformedRecordException("not an operation of a multi: " + header.type());
      }
      Request read = read(op, in);
      if (read instanceof Create create && !op.isExtension()) {
        if (abortsDecoding(create)) {
          return new Unreadable(kind, false);
        }
        checkIds(create);
        read = asInMulti(create);
      }
      if (encoded == null) {
        ops.add(read);
      } else {
        encoded.addAt(remainingBytes);
      }
    }
  }

  /** Whether ZooKeeper's server stops decoding at this operation, before the multi has a zxid. */
  private static boolean abortsDecoding(Create create) {
    return create.acl() == null
        && create.op() != OpCode.CREATE_TTL
        && CreateMode.of(create.flags()) != null;
  }

  /**
   * Refuses the whole multi if an ACL has a null id. ZooKeeper's leader notices it only after it
   * has prepared the preceding operations, and doesn't roll these back, so it must never receive
   * one.
   */
  private static void checkIds(Create create) {
    List<Acl> acl = create.acl() == null ? List.of() : create.acl();
    for (Acl entry : acl) {
      Id id = entry.id();
      if (id.id().equals(JuteReader.NULL_STRING) && !id.scheme().equals("auth")) {
        throw new MalformedRecordException("null id in an ACL, scheme=" + id.scheme());
      }
    }
  }

  /**
   * As in ZooKeeper, the flags determine the kind of a create inside a multi; outside, the type
   * does. The multi is malformed if they contradict each other, except for createTTL.
   */
  private static Create asInMulti(Create create) {
    CreateMode mode = CreateMode.of(create.flags());
    boolean ttlOp = create.op() == OpCode.CREATE_TTL;
    boolean ttlMode = mode != null && mode.isTtl();
    if (ttlOp && ttlMode) {
      return create;
    }
    if (!ttlOp && (mode == null || ttlMode)) {
      throw new MalformedRecordException(
          "invalid flags for " + create.op() + ": " + create.flags());
    }
    OpCode plain = ttlOp ? OpCode.CREATE : create.op();
    OpCode op = mode != null && mode.isContainer() ? OpCode.CREATE_CONTAINER : plain;
    return new Create(op, create.path(), create.data(), create.acl(), create.flags(), 0);
  }
}
