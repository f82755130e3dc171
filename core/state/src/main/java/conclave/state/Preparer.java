package conclave.state;

import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.EphemeralOwner;
import conclave.protocol.ErrorCode;
import conclave.protocol.JuteReader;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import conclave.protocol.SequenceCounter;
import conclave.protocol.Txn;
import conclave.protocol.TxnLength;
import conclave.protocol.tenant.TenantSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns requests into transactions, checked against the tree and all in-flight changes. The checks
 * have ZooKeeper's order, so that a request with several faults gets the same error.
 */
final class Preparer {
  private static final String NUL = "\0";

  private final StateConfig config;
  private final Tree tree;
  private final Overlay overlay;
  private final Ancestors ancestors;
  private final Sessions sessions;
  private final Quotas quotas;
  private final Notices notices;

  private final TreeLimit memory;
  private final TenantSpace tenants;
  private final KeeperWrites keeperWrites;

  Preparer(
      StateConfig config,
      Tree tree,
      Overlay overlay,
      Sessions sessions,
      Quotas quotas,
      TreeLimit memory,
      TenantSpace tenants,
      Notices notices) {
    this.config = config;
    this.tree = tree;
    this.notices = notices;
    this.overlay = overlay;
    this.ancestors = new Ancestors(config, tree);
    this.sessions = sessions;
    this.quotas = quotas;
    this.memory = memory;
    this.tenants = tenants;
    this.keeperWrites = new KeeperWrites(this, overlay, new Stats(tree), config.limits());
  }

  /** The transaction for a request; a {@link Txn.Error} if it is refused. */
  Txn decide(Request request, Caller caller, long zxid, long timeMs) {
    overlay.begin();
    memory.begin(request);
    keeperWrites.begin();
    if (request instanceof Request.Unreadable) {
      return refuse(ErrorCode.MARSHALLING_ERROR);
    }
    Txn txn = checkLength(decideAnyLength(request, caller, zxid, timeMs), caller);
    String refused = tenants.refusedPath(caller);
    if (refused == null) {
      return txn;
    }
    overlay.rollBack();
    Txn.Error error = refuse(ErrorCode.BAD_ARGUMENTS);
    return request instanceof Request.Multi multi
        ? refusedMulti(multi.ops().size(), indexOfWrite(multi, refused), error)
        : error;
  }

  /** Returns the first operation that may have created or set a path. */
  private static int indexOfWrite(Request.Multi multi, String path) {
    return IntStream.range(0, multi.ops().size())
        .filter(i ->
            switch (multi.ops().get(i)) {
              case Request.SetData set -> path.equals(set.path());
              // A sequential name is longer than its request.
              case Request.Create create ->
                  path.startsWith(create.path()) && path.indexOf('/', create.path().length()) < 0;
              default -> false;
            })
        .findFirst()
        .orElseThrow();
  }

  private Txn decideAnyLength(Request request, Caller caller, long zxid, long timeMs) {
    return switch (request.op()) {
      case MULTI -> multi((Request.Multi) request, caller, zxid, timeMs);
      case CREATE_SESSION -> createSession((Request.CreateSession) request, caller, zxid);
      case CLOSE_SESSION -> closeSession(caller, zxid);
      case DELETE_CONTAINER -> deleteContainer((Request.DeleteContainer) request, zxid);
      case SET_ACL ->
          reaches(request, caller)
              ? setAcl((Request.SetAcl) request, caller, zxid)
              : unreached(caller);
      // Only ensembles support reconfig.
      case RECONFIG -> reconfig(caller, zxid, timeMs, () -> refuse(ErrorCode.UNIMPLEMENTED));
      // Valid only inside a multi.
      case CHECK -> refuse(ErrorCode.UNIMPLEMENTED);
      default -> {
        Txn txn = operation(request, caller, zxid, timeMs);
        // ZooKeeper's log has checks only inside a multi.
        yield txn instanceof Txn.Check ? new Txn.Multi(List.of(txn)) : txn;
      }
    };
  }

  /** An operation that is valid alone and inside a multi. */
  Txn operation(Request request, Caller caller, long zxid, long timeMs) {
    if (!reaches(request, caller)) {
      return unreached(caller);
    }
    return switch (request.op()) {
      case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL ->
          create((Request.Create) request, caller, zxid, timeMs);
      case DELETE -> delete((Request.Delete) request, caller, zxid);
      case SET_DATA -> setData((Request.SetData) request, caller, zxid, timeMs);
      case CHECK -> check((Request.Check) request, caller);
      case CHECK_NOT_EXISTS, CREATE_IF_NOT_EXISTS, REMOVE_RECURSIVE, CHECK_STAT, TRY_REMOVE ->
          keeperWrites.compile((Request.OfPath) request, caller, zxid, timeMs);
      default -> refuse(ErrorCode.UNIMPLEMENTED);
    };
  }

  /**
   * Refuses a transaction that a server couldn't read back. It can be longer than its request:
   * {@code auth} in an ACL expands to all ids of the client, and sequential names grow.
   */
  private Txn checkLength(Txn txn, Caller caller) {
    return isTooLong(TxnLength.of(txn), caller) ? tooLong() : txn;
  }

  private boolean isTooLong(long recordBytes, Caller caller) {
    return exceeds(
        caller,
        "bytes of one transaction (jute.maxbuffer and its extrasize)",
        TxnLength.HEADER_AND_DIGEST + recordBytes,
        config.limits().maxTxnBytes());
  }

  private Txn tooLong() {
    overlay.rollBack();
    return refuse(ErrorCode.BAD_ARGUMENTS);
  }

  boolean exceeds(Caller caller, String what, long wouldBe, long limit) {
    if (wouldBe <= limit) {
      return false;
    }
    notices.limitExceeded(caller.sessionId(), what, wouldBe, limit);
    return true;
  }

  // --- create

  private Txn create(Request.Create request, Caller caller, long zxid, long timeMs) {
    CreateMode mode = CreateMode.of(request.flags());
    ErrorCode error = checkMode(mode, request, caller);
    if (mode == null || error != ErrorCode.OK) {
      return refuse(error);
    }
    String path = request.path();
    if (isNull(path)) {
      return refuse(ErrorCode.MARSHALLING_ERROR);
    }
    if (path.indexOf('/') < 0 || path.contains(NUL)) {
      return refuse(ErrorCode.BAD_ARGUMENTS);
    }
    List<Acl> requested = request.acl() == null ? List.of() : request.acl();
    List<Acl> acl = fixup(requested, caller);
    if (acl == null) {
      return refuse(AclRules.refusal(requested, config.authSchemes()));
    }
    PendingZnode parent = overlay.find(Paths.parent(path));
    if (parent == null) {
      return refuse(ErrorCode.NO_NODE);
    }
    if (isDenied(parent, caller)) {
      // Applications create each znode of their path at startup, and tolerate only NODE_EXISTS.
      boolean exists = !mode.isSequential() && overlay.find(path) != null;
      return refuse(exists ? ErrorCode.NODE_EXISTS : ErrorCode.NO_AUTH);
    }
    if (!permits(parent, Acl.CREATE, caller)) {
      return refuse(ErrorCode.NO_AUTH);
    }
    if (mode.isSequential()) {
      if (SequenceCounter.isExhausted(parent.creates)) {
        return refuse(ErrorCode.BAD_ARGUMENTS);
      }
      path = path + sequence(parent.creates);
    }
    error = checkPlace(path, parent, request);
    if (error == ErrorCode.OK && mode.isEphemeral()) {
      error = checkEphemerals(path, caller);
    }
    if (error != ErrorCode.OK) {
      return refuse(error);
    }
    Growth growth =
        mode.isEphemeral()
            ? Growth.EPHEMERAL
            : request.op() == OpCode.CREATE_CONTAINER ? Growth.CONTAINER : Growth.ORDINARY;
    boolean hasOwner = growth != Growth.ORDINARY || mode.isTtl();
    if (hasMalformedLimits(path, request.data(), caller)) {
      return refuse(ErrorCode.BAD_ARGUMENTS);
    }
    long moreBytes =
        Znode.bytes(Content.lengthOfNew(path, length(request.data()), hasOwner), hasOwner)
            + (parent.creates == 0 ? Branch.BYTES : 0)
            + tree.acls.moreBytesFor(acl)
            + Quotas.indexBytesOf(path)
            + tenants.moreIndexBytesFor(path, request.data());
    if (memory.refuses(path, moreBytes, growth, caller)) {
      return refuse(ErrorCode.BAD_ARGUMENTS);
    }
    Txn txn = create(request, mode, path, acl, parent, caller, zxid, timeMs);
    overlay.grows(moreBytes);
    return txn;
  }

  private ErrorCode checkMode(@Nullable CreateMode mode, Request.Create request, Caller caller) {
    if (mode == null) {
      return ErrorCode.BAD_ARGUMENTS;
    }
    if (mode.isTtl() && !config.extendedTypesEnabled()) {
      return ErrorCode.UNIMPLEMENTED;
    }
    boolean isTtlOp = request.op() == OpCode.CREATE_TTL;
    if (mode.isTtl() != isTtlOp
        || isTtlOp && (request.ttlMs() <= 0 || request.ttlMs() > EphemeralOwner.MAX_TTL_MS)) {
      return ErrorCode.BAD_ARGUMENTS;
    }
    return mode.isEphemeral() && !isOpen(caller.sessionId())
        ? ErrorCode.SESSION_EXPIRED
        : checkSession(caller);
  }

  private ErrorCode checkPlace(String path, PendingZnode parent, Request.Create request) {
    if (!Paths.isValid(path)) {
      return ErrorCode.BAD_ARGUMENTS;
    }
    if (overlay.find(path) != null) {
      return ErrorCode.NODE_EXISTS;
    }
    if (EphemeralOwner.isSession(parent.owner, config.extendedTypesEnabled())) {
      return ErrorCode.NO_CHILDREN_FOR_EPHEMERALS;
    }
    return exceedsQuota(path, length(request.data()), 1) ? ErrorCode.QUOTA_EXCEEDED : ErrorCode.OK;
  }

  /**
   * Refuses an ephemeral whose path no longer fits into the transaction that closes the session.
   */
  private ErrorCode checkEphemerals(String path, Caller caller) {
    return exceeds(
            caller,
            "bytes of ephemerals' paths (ephemeralNodes.total.byte.limit)",
            overlay.ephemeralBytesOf(caller.sessionId()) + TxnLength.of(path),
            config.limits().maxEphemeralBytes())
        ? ErrorCode.BAD_ARGUMENTS
        : ErrorCode.OK;
  }

  /** The ACL to store, or null if it is invalid. */
  private @Nullable List<Acl> fixup(List<Acl> requested, Caller caller) {
    String what = "entries of one ACL (maxAclEntries)";
    int most = config.limits().maxAclEntries();
    if (exceeds(caller, what, requested.size(), most)) {
      return null;
    }
    List<Acl> acl = AclRules.fixup(requested, caller.ids(), config.authSchemes());
    return acl != null && exceeds(caller, what, acl.size(), most) ? null : acl;
  }

  private Txn create(
      Request.Create request,
      CreateMode mode,
      String path,
      List<Acl> acl,
      PendingZnode parent,
      Caller caller,
      long zxid,
      long timeMs) {
    int creates = counterAfter(path, parent, caller);
    Txn.CreateNode txn =
        switch (request.op()) {
          case CREATE_CONTAINER -> new Txn.CreateContainer(path, request.data(), acl, creates);
          case CREATE_TTL -> new Txn.CreateTtl(path, request.data(), acl, creates, request.ttlMs());
          // As in ZooKeeper, create2 with the container flag creates a persistent znode.
          default ->
              new Txn.Create(request.op(), path, request.data(), acl, mode.isEphemeral(), creates);
        };
    overlay.create(parent, txn, caller.sessionId(), zxid, timeMs);
    return txn;
  }

  /**
   * The parent's counter after a creation. Skipping numbers needs ADMIN, because it can exhaust the
   * counter at once. A counter that has overflowed never skips.
   */
  private int counterAfter(String path, PendingZnode parent, Caller caller) {
    if (SequenceCounter.isExhausted(parent.creates)) {
      return parent.creates;
    }
    int requested = SequenceCounter.requestedBy(path);
    return requested > parent.creates && parent.creates >= 0 && permits(parent, Acl.ADMIN, caller)
        ? requested
        : parent.creates + 1;
  }

  /** Ten digits, or up to eleven characters after the counter has overflowed (ZOOKEEPER-4706). */
  static String sequence(int creates) {
    String digits = Long.toString(Math.abs((long) creates));
    int zeros = (creates < 0 ? 9 : 10) - digits.length();
    return (creates < 0 ? "-" : "") + "0".repeat(Math.max(0, zeros)) + digits;
  }

  // --- delete

  private Txn delete(Request.Delete request, Caller caller, long zxid) {
    ErrorCode error = checkSession(caller);
    if (error != ErrorCode.OK) {
      return refuse(error);
    }
    String path = request.path();
    if (isNull(path)) {
      return refuse(ErrorCode.MARSHALLING_ERROR);
    }
    if (!mayBeDeleted(path)) {
      return refuse(ErrorCode.BAD_ARGUMENTS);
    }
    PendingZnode parent = overlay.find(Paths.parent(path));
    if (parent == null) {
      return refuse(ErrorCode.NO_NODE);
    }
    if (!permitsDeletingFrom(parent, caller)) {
      return refuse(ErrorCode.NO_AUTH);
    }
    PendingZnode node = overlay.find(path);
    if (node == null) {
      return refuse(ErrorCode.NO_NODE);
    }
    if (!matches(request.version(), node.version)) {
      return refuse(ErrorCode.BAD_VERSION);
    }
    if (node.children > 0) {
      return refuse(ErrorCode.NOT_EMPTY);
    }
    if (AclRules.isReserved(node.acl)) {
      return refuse(ErrorCode.NO_AUTH);
    }
    if (memory.countsSessions()) {
      memory.freed(caller, Overlay.memoryBytes(node, node.dataLength));
    }
    overlay.remove(parent, node, zxid);
    return new Txn.Delete(OpCode.DELETE, path);
  }

  private Txn deleteContainer(Request.DeleteContainer request, long zxid) {
    String path = request.path();
    if (!mayBeDeleted(path)) {
      return refuse(ErrorCode.BAD_ARGUMENTS);
    }
    PendingZnode node = overlay.find(path);
    PendingZnode parent = overlay.find(Paths.parent(path));
    if (node == null || parent == null) {
      return refuse(ErrorCode.NO_NODE);
    }
    if (node.children > 0) {
      return refuse(ErrorCode.NOT_EMPTY);
    }
    // Conclave checks this because a plain znode may have replaced the container; ZooKeeper
    // doesn't.
    if (!EphemeralOwner.isContainer(node.owner)
        && !EphemeralOwner.isTtl(node.owner, config.extendedTypesEnabled())
        && !node.isDisposable()) {
      return refuse(ErrorCode.BAD_VERSION);
    }
    overlay.remove(parent, node, zxid);
    return new Txn.Delete(OpCode.DELETE_CONTAINER, path);
  }

  static boolean mayBeDeleted(String path) {
    return path.indexOf('/') >= 0
        && !path.contains(NUL)
        && !path.equals(Paths.ROOT)
        && !path.equals(Paths.ZOOKEEPER)
        && !path.equals(Paths.QUOTA)
        && !path.equals(Paths.CONFIG);
  }

  // --- change

  private Txn setData(Request.SetData request, Caller caller, long zxid, long timeMs) {
    ErrorCode error = checkSession(caller);
    if (error != ErrorCode.OK) {
      return refuse(error);
    }
    String path = request.path();
    if (!Paths.isValid(path)) {
      return refuse(ErrorCode.BAD_ARGUMENTS);
    }
    PendingZnode node = overlay.find(path);
    if (node == null) {
      return refuse(ErrorCode.NO_NODE);
    }
    if (!permits(node, Acl.WRITE, caller)
        || isDenied(node, caller)
        || changesLineage(request, node)) {
      return refuse(ErrorCode.NO_AUTH);
    }
    long moreBytes = (long) length(request.data()) - Math.max(0, node.dataLength);
    if (exceedsQuota(path, moreBytes, 0)) {
      return refuse(ErrorCode.QUOTA_EXCEEDED);
    }
    if (hasMalformedLimits(path, request.data(), caller)) {
      return refuse(ErrorCode.BAD_ARGUMENTS);
    }
    moreBytes += tenants.moreIndexBytesFor(path, request.data());
    if (memory.refuses(path, moreBytes, Growth.ORDINARY, caller)) {
      return refuse(ErrorCode.BAD_ARGUMENTS);
    }
    if (!matches(request.version(), node.version)) {
      return refuse(ErrorCode.BAD_VERSION);
    }
    Txn txn = setData(node, request.data(), next(node.version), zxid, timeMs);
    overlay.grows(Math.max(0, moreBytes));
    return txn;
  }

  private Txn setData(
      PendingZnode node, byte @Nullable [] data, int version, long zxid, long timeMs) {
    overlay.setData(node, data, version, zxid, timeMs);
    return new Txn.SetData(OpCode.SET_DATA, node.path, data, version);
  }

  /** No client may remove or forge the ensemble's id, whatever its permissions are. */
  private static boolean changesLineage(Request.SetData request, PendingZnode node) {
    if (!node.path.equals(Paths.ZOOKEEPER)) {
      return false;
    }
    byte[] data =
        Arrays.copyOfRange(node.data, node.dataAt, node.dataAt + Math.max(0, node.dataLength));
    return Lineage.parse(data).exists() || Lineage.parse(request.data()).exists();
  }

  /** Stores a lineage, regardless of permissions and limits. */
  Txn setLineage(Lineage lineage, long zxid, long timeMs) {
    overlay.begin();
    PendingZnode node = overlay.find(Paths.ZOOKEEPER);
    return node == null
        ? refuse(ErrorCode.NO_NODE)
        : setData(node, lineage.toBytes(), next(node.version), zxid, timeMs);
  }

  /**
   * Sets the data of a znode that belongs to the servers, and creates it if it is missing. Refused
   * if a client has created a znode with this path.
   */
  Txn setReserved(String path, byte[] data, Caller caller, long zxid, long timeMs) {
    overlay.begin();
    PendingZnode node = overlay.find(path);
    if (node != null) {
      return AclRules.isReserved(node.acl)
          ? setData(node, data, next(node.version), zxid, timeMs)
          : refuse(ErrorCode.NODE_EXISTS);
    }
    PendingZnode parent = overlay.find(Paths.parent(path));
    if (parent == null) {
      return refuse(ErrorCode.NO_NODE);
    }
    List<Acl> acl = AclRules.RESERVED;
    return create(
        new Request.Create(OpCode.CREATE, path, data, acl, 0, 0),
        CreateMode.PERSISTENT,
        path,
        acl,
        parent,
        caller,
        zxid,
        timeMs);
  }

  private Txn setAcl(Request.SetAcl request, Caller caller, long zxid) {
    ErrorCode error = checkSession(caller);
    if (error != ErrorCode.OK) {
      return refuse(error);
    }
    String path = request.path();
    if (!Paths.isValid(path)) {
      return refuse(ErrorCode.BAD_ARGUMENTS);
    }
    List<Acl> acl = fixup(request.acl(), caller);
    if (acl == null) {
      return refuse(AclRules.refusal(request.acl(), config.authSchemes()));
    }
    // An edited ACL would keep the mark, and a copy of the znode would be disposable again.
    acl = Acl.permanent(acl);
    PendingZnode node = overlay.find(path);
    if (node == null) {
      return refuse(ErrorCode.NO_NODE);
    }
    if (!permits(node, Acl.ADMIN, caller)
        || config.protection().reservesAcl(path) && !isAdministrator(caller)) {
      return refuse(ErrorCode.NO_AUTH);
    }
    if (!matches(request.version(), node.aversion)) {
      return refuse(ErrorCode.BAD_VERSION);
    }
    long aclBytes = tree.acls.moreBytesFor(acl);
    if (memory.refuses(path, aclBytes, Growth.ACL, caller)) {
      return refuse(ErrorCode.BAD_ARGUMENTS);
    }
    PendingZnode changed = overlay.change(node);
    changed.aversion = next(node.aversion);
    changed.acl = acl;
    overlay.put(changed, zxid);
    overlay.grows(aclBytes);
    return new Txn.SetAcl(path, acl, changed.aversion);
  }

  private Txn check(Request.Check request, Caller caller) {
    ErrorCode error = checkSession(caller);
    if (error != ErrorCode.OK) {
      return refuse(error);
    }
    String path = request.path();
    if (!Paths.isValid(path)) {
      return refuse(ErrorCode.BAD_ARGUMENTS);
    }
    PendingZnode node = overlay.find(path);
    if (node == null) {
      return refuse(ErrorCode.NO_NODE);
    }
    if (!permits(node, Acl.READ, caller)) {
      return refuse(ErrorCode.NO_AUTH);
    }
    if (!matches(request.version(), node.version)) {
      return refuse(ErrorCode.BAD_VERSION);
    }
    return new Txn.Check(path, next(node.version));
  }

  private static boolean matches(int expected, int version) {
    return expected == -1 || expected == version;
  }

  /**
   * The next version. It skips &minus;1 on a wrap-around, which means "any version" in requests
   * (ZOOKEEPER-4743).
   */
  private static int next(int version) {
    return version == -2 ? 0 : version + 1;
  }

  // --- multi

  private Txn multi(Request.Multi request, Caller caller, long zxid, long timeMs) {
    for (Request op : request.ops()) {
      // ZooKeeper refuses to decode a mix of reads and writes, and checks all paths first.
      if (op.op().isAllowedInMultiRead() || op instanceof Request.OfPath of && isNull(of.path())) {
        return refuse(ErrorCode.MARSHALLING_ERROR);
      }
    }
    List<Txn> txns = new ArrayList<>(request.ops().size());
    long bytes = Integer.BYTES;
    for (int i = 0; i < request.ops().size(); i++) {
      Txn txn = operation(request.ops().get(i), caller, zxid, timeMs);
      bytes += TxnLength.HEADER_IN_MULTI + TxnLength.of(txn);
      if (txn instanceof Txn.Error error) {
        overlay.rollBack();
        return refusedMulti(request.ops().size(), i, error);
      }
      if (isTooLong(bytes, caller)) {
        // Checked for each operation, because all of them together may exceed the heap.
        return tooLong();
      }
      if (txn instanceof Txn.Multi removal) {
        txns.addAll(removal.txns());
      } else {
        txns.add(txn);
      }
    }
    return new Txn.Multi(txns);
  }

  private static boolean isNull(String path) {
    return path.equals(JuteReader.NULL_STRING);
  }

  /**
   * Refuses a multi. As in ZooKeeper, the results are OK before the failed operation, and
   * RUNTIME_INCONSISTENCY after it.
   */
  private static Txn refusedMulti(int ops, int failed, Txn.Error error) {
    List<Txn> errors = new ArrayList<>(ops);
    for (int i = 0; i < ops; i++) {
      errors.add(
          i < failed
              ? refuse(ErrorCode.OK)
              : i == failed ? error : refuse(ErrorCode.RUNTIME_INCONSISTENCY));
    }
    return new Txn.Multi(errors);
  }

  // --- sessions

  private Txn createSession(Request.CreateSession request, Caller caller, long zxid) {
    overlay.putSession(caller.sessionId(), true, zxid);
    return new Txn.CreateSession(request.timeoutMs());
  }

  private Txn closeSession(Caller caller, long zxid) {
    List<String> paths = overlay.removeEphemerals(caller.sessionId(), zxid);
    overlay.putSession(caller.sessionId(), false, zxid);
    Txn txn = new Txn.CloseSession(config.closeSessionPaths() ? paths : null);
    boolean fits = TxnLength.HEADER_AND_DIGEST + TxnLength.of(txn) <= config.limits().maxTxnBytes();
    // The session must end in any case. Without the paths, servers delete the ephemerals in their
    // tree.
    return fits ? txn : new Txn.CloseSession(null);
  }

  ErrorCode checkSession(Caller caller) {
    // As in ZooKeeper, an unknown session may be a local session of another member.
    return config.localSessionsEnabled() || isOpen(caller.sessionId())
        ? ErrorCode.OK
        : ErrorCode.SESSION_EXPIRED;
  }

  private boolean isOpen(long sessionId) {
    if (sessionId == 0) {
      return true;
    }
    Boolean pending = overlay.session(sessionId);
    return pending == null ? sessions.contains(sessionId) : pending;
  }

  // --- the rest

  /** Returns whether the caller has the rights for {@link #reconfig}. */
  ErrorCode checkOperator(Caller caller) {
    overlay.begin();
    ErrorCode error = checkSession(caller);
    PendingZnode node = overlay.find(Paths.CONFIG);
    return error != ErrorCode.OK || node != null && mayChangeMembers(node, caller)
        ? error
        : ErrorCode.NO_AUTH;
  }

  /**
   * @param decided returns the new configuration or a refusal; called before the znode's ACL is
   *     checked
   */
  Txn reconfig(Caller caller, long zxid, long timeMs, Supplier<Txn> decided) {
    overlay.begin();
    if (!config.reconfigEnabled()) {
      return refuse(ErrorCode.RECONFIG_DISABLED);
    }
    ErrorCode error = checkSession(caller);
    if (error != ErrorCode.OK) {
      return refuse(error);
    }
    Txn txn = checkLength(decided.get(), caller);
    if (!(txn instanceof Txn.SetData set)) {
      return txn;
    }
    PendingZnode node = overlay.find(set.path());
    if (node == null) {
      return refuse(ErrorCode.NO_NODE);
    }
    if (!mayChangeMembers(node, caller)) {
      return refuse(ErrorCode.NO_AUTH);
    }
    setData(node, set.data(), set.version(), zxid, timeMs);
    return set;
  }

  // --- permissions

  private boolean reaches(Request request, Caller caller) {
    return !ancestors.isEnabled()
        || !(request instanceof Request.OfPath of)
        || ancestors.willAdmit(of.path(), caller.ids(), overlay);
  }

  private Txn unreached(Caller caller) {
    ErrorCode error = checkSession(caller);
    return refuse(error == ErrorCode.OK ? ErrorCode.NO_AUTH : error);
  }

  /** Whether {@code protect.subtrees} hides the children of a znode from the caller. */
  boolean hidesChildren(PendingZnode node, Caller caller) {
    return ancestors.isEnabled() && node.children > 0 && !permits(node, Acl.READ, caller);
  }

  /** Whether {@code protect.root} forbids the caller to change a znode's data and children. */
  private boolean isDenied(PendingZnode node, Caller caller) {
    return config.protection().reserves(node.path) && !isAdministrator(caller);
  }

  private boolean isAdministrator(Caller caller) {
    PendingZnode root = Objects.requireNonNull(overlay.find(Paths.ROOT));
    return Administrators.include(caller.ids(), root.acl, config.authSchemes());
  }

  private boolean mayChangeMembers(PendingZnode configuration, Caller caller) {
    return config.protection().root()
        ? isAdministrator(caller)
        : permits(configuration, Acl.WRITE, caller);
  }

  boolean permitsDeletingFrom(PendingZnode parent, Caller caller) {
    return permits(parent, Acl.DELETE, caller) && !isDenied(parent, caller);
  }

  boolean permits(PendingZnode node, int perm, Caller caller) {
    return config.skipAcl()
        ? !AclRules.isReserved(node.acl)
        : AclRules.permits(node.acl, perm, caller.ids(), config.authSchemes());
  }

  private boolean exceedsQuota(String path, long moreBytes, long moreCount) {
    return (moreBytes != 0 || moreCount != 0)
        && quotas.forbids(path, new Use(moreBytes, moreCount), overlay.quotaUse);
  }

  /** Whether the data for a quota or a tenant has a part that would have no effect. */
  private boolean hasMalformedLimits(String path, byte @Nullable [] data, Caller caller) {
    String tenant = TenantSpec.nameAt(path);
    boolean isMalformed =
        tenant == null ? Quotas.isMalformed(path, data) : !TenantSpec.isWellFormed(tenant, data);
    if (isMalformed) {
      notices.limitsMalformed(caller.sessionId(), path);
    }
    return isMalformed;
  }

  private static int length(byte @Nullable [] data) {
    return data == null ? 0 : data.length;
  }

  private static Txn.Error refuse(ErrorCode error) {
    return new Txn.Error(error);
  }
}
