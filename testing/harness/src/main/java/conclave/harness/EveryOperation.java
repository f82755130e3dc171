package conclave.harness;

import conclave.protocol.Acl;
import conclave.protocol.ChildFilter;
import conclave.protocol.CreateMode;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import org.jspecify.annotations.Nullable;

/** Builds a request of each operation on a znode, for tests that must cover them all. */
public final class EveryOperation {
  private static final Stat ANY_STAT = new Stat(-1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1);

  private EveryOperation() {}

  /** Returns null for an operation without a path. A new one doesn't compile without an entry. */
  public static @Nullable Request on(OpCode op, String path) {
    return switch (op) {
      case CREATE, CREATE2, CREATE_IF_NOT_EXISTS -> create(op, path, CreateMode.PERSISTENT, 0);
      case CREATE_CONTAINER -> create(op, path, CreateMode.CONTAINER, 0);
      case CREATE_TTL -> create(op, path, CreateMode.PERSISTENT_WITH_TTL, 600_000);
      case DELETE -> new Request.Delete(path, -1);
      case TRY_REMOVE -> new Request.TryRemove(path, -1);
      case REMOVE_RECURSIVE -> new Request.RemoveRecursive(path, 100);
      case SET_DATA -> new Request.SetData(path, new byte[1], -1);
      case SET_ACL -> new Request.SetAcl(path, Acl.OPEN, -1);
      case CHECK -> new Request.Check(path, -1);
      case CHECK_STAT -> new Request.CheckStat(path, -1, ANY_STAT);
      case CHECK_NOT_EXISTS -> new Request.CheckNotExists(path, -1);
      case EXISTS -> new Request.Exists(path, false);
      case GET_DATA -> new Request.GetData(path, false);
      case GET_OWNER -> new Request.GetOwner(path);
      case GET_ACL -> new Request.GetAcl(path);
      case GET_ALL_CHILDREN_NUMBER -> new Request.GetAllChildrenNumber(path);
      case GET_CHILDREN, GET_CHILDREN2 -> new Request.GetChildren(op, path, false);
      case FILTERED_LIST, LIST_WITH_DATA ->
          new Request.FilteredList(op, path, false, ChildFilter.ALL, true, true);
      case LIST_RECURSIVE -> new Request.ListRecursive(path, 100);
      case GET_CHILDREN_PAGE -> new Request.GetChildrenPage(path, false, "", 100, true);
      case ADD_WATCH -> new Request.AddWatch(path, Request.AddWatch.PERSISTENT);
      case CHECK_WATCHES, REMOVE_WATCHES -> new Request.Watches(op, path, 3);
      // These contain other operations.
      case MULTI, MULTI_READ -> null;
      // These have no single path, or need no permission.
      case SYNC, GET_EPHEMERALS, SET_WATCHES, SET_WATCHES2, RECONFIG -> null;
      // These name no znode.
      case PING, AUTH, SASL, WHO_AM_I, CLOSE_SESSION -> null;
      // Clients can't send these.
      case NOTIFICATION, ERROR, CREATE_SESSION, DELETE_CONTAINER -> null;
    };
  }

  private static Request create(OpCode op, String path, CreateMode mode, long ttlMs) {
    return new Request.Create(op, path, new byte[0], Acl.OPEN, mode.flag(), ttlMs);
  }
}
