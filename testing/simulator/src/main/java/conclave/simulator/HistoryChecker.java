package conclave.simulator;

import static conclave.protocol.Zxid.hex;

import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.Paths;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares all replies to clients with the guarantees.
 *
 * <p>The committed log contains every write with its zxid. So writes are linearizable if each write
 * has a later zxid than all writes that were answered before it was sent. A read behind a sync sees
 * all writes that were answered before the sync was sent. Every read shows the tree at the zxid in
 * its reply.
 */
final class HistoryChecker {

  /**
   * A request that isn't answered yet.
   *
   * @param answeredZxid the newest write that any client had a reply to when this was sent
   * @param committedZxid the newest committed transaction when this was sent
   */
  record Call(Request request, int xid, long answeredZxid, long committedZxid) {
    @Override
    public String toString() {
      return "%s xid=%s answered=%s committed=%s"
          .formatted(request.op(), xid, hex(answeredZxid), hex(committedZxid));
    }
  }

  /** One session, over all its connections. */
  final class Session {
    private final WatchChecker watches = new WatchChecker(log.model());
    private long id;
    private long seenZxid;
    private long syncedZxid;

    /** The newest xid, and the newest one of earlier connections if it isn't settled. */
    private int sentXid;

    private int unsettledXid;

    long id() {
      return id;
    }

    /** The newest zxid that the client has seen. */
    long seenZxid() {
      return seenZxid;
    }

    void created(long newId) {
      id = newId;
    }

    /** Returns the request that restores the watches on a new connection, or null. */
    Request.@Nullable SetWatches reconnected() {
      unsettledXid = sentXid;
      return watches.restore(seenZxid);
    }

    Call sends(Request request, int xid) {
      sentXid = Math.max(sentXid, xid);
      return new Call(request, xid, answeredZxid, log.last());
    }

    void event(EventType type, String path, long zxid) {
      watches.event(type, path, zxid);
    }

    void answered(Call call, long zxid, ErrorCode error, Reply reply) {
      if (!showsTree(error)) {
        return;
      }
      check("a session never goes back in time", zxid >= seenZxid, call, zxid);
      check("clients see only committed transactions", zxid <= log.last(), call, zxid);
      seenZxid = zxid;
      if (unsettledXid > 0) {
        log.settled(id, unsettledXid, zxid);
        unsettledXid = 0;
      }
      Request request = call.request();
      if (request instanceof Request.SetWatches) {
        watches.restored(zxid);
      } else if (request instanceof Request.Sync) {
        check(
            "a sync sees all writes that were answered before it",
            zxid >= call.answeredZxid(),
            call,
            zxid);
        syncedZxid = Math.max(syncedZxid, call.answeredZxid());
      } else if (request instanceof Request.AddWatch add) {
        watches.added(add, zxid);
      } else if (request.op().isRead()) {
        check("a read behind a sync sees what the sync saw", zxid >= syncedZxid, call, zxid);
        List<Reply.OpResult> results =
            reply instanceof Reply.OfMulti multi
                ? multi.results()
                : List.of(new Reply.OpResult(request.op(), error, reply));
        for (int i = 0; i < request.parts().size(); i++) {
          Call part =
              new Call(
                  request.parts().get(i), call.xid(), call.answeredZxid(), call.committedZxid());
          checkRead(part, zxid, results.get(i).error(), results.get(i).reply());
          watches.set(part.request(), zxid, results.get(i).error());
        }
      } else {
        checkWrite(call, zxid, error, reply);
      }
      watches.checkEvents(zxid);
    }

    /** A server without a leader has replied. It may have transactions that are never committed. */
    void answeredReadOnly(Call call, int server, long zxid, ErrorCode error, Reply reply) {
      if (call.request().op().isRead()) {
        if (servers.isCommitted(server, zxid)) {
          checkRead(call, zxid, error, reply);
        }
      } else if (error != ErrorCode.NOT_READ_ONLY) {
        throw violation("nothing is written without a leader", "error=" + error, call, zxid);
      }
    }

    private void checkWrite(Call call, long zxid, ErrorCode error, Reply reply) {
      if (log.withLocalSessions && call.request() instanceof Request.CloseSession) {
        // A local session ends without a transaction.
        log.closed(id);
        return;
      }
      if (!log.isOf(zxid, id, call.xid())) {
        throw violation("an acknowledged write is committed", "error=" + error, call, zxid);
      }
      boolean isMulti = call.request() instanceof Request.Multi;
      if (!isMulti && log.isRefused(zxid) != (error != ErrorCode.OK)) {
        throw violation("the reply to a write is its outcome", "error=" + error, call, zxid);
      }
      check(
          "a write takes effect between its request and its reply",
          zxid > call.answeredZxid() && zxid > call.committedZxid(),
          call,
          zxid);
      answeredZxid = Math.max(answeredZxid, zxid);
      if (call.request().usesExtension()) {
        if (!new ExtensionModel(log.model()).explainsWrite(call.request(), zxid, error, reply)) {
          throw violation(
              "the reply to a write follows its request",
              call.request() + " error=" + error + " reply=" + reply,
              call,
              zxid);
        }
      } else if (error == ErrorCode.OK) {
        checkResult(call, zxid, reply);
      }
    }

    private void checkResult(Call call, long zxid, Reply reply) {
      if (call.request() instanceof Request.Create create
          && reply instanceof Reply.OfPath created) {
        String path = created.path();
        TreeModel.Node node = log.model().at(path, zxid);
        if (node == null || node.czxid != zxid) {
          throw violation("create returns the created path", path, call, zxid);
        }
        // A parent that was created anew starts counting again.
        TreeModel.Node parent = log.model().at(Paths.parent(path), zxid);
        String number = path + " " + (parent == null ? -1 : parent.czxid);
        if (!path.equals(create.path()) && !sequential.add(number)) {
          throw violation("a sequence number is used once", path, call, zxid);
        }
      } else if (call.request() instanceof Request.SetData set
          && reply instanceof Reply.OfStat changed) {
        TreeModel.Node node = log.model().at(set.path(), zxid);
        if (node == null || !shows(changed.stat(), node)) {
          throw violation("setData returns the new stat", changed + " model=" + node, call, zxid);
        }
      }
    }

    private void checkRead(Call call, long zxid, ErrorCode error, Reply reply) {
      if (!(call.request() instanceof Request.OfPath of) || error == ErrorCode.NO_AUTH) {
        return;
      }
      TreeModel.Node node = log.model().at(of.path(), zxid);
      boolean isEqual =
          error == ErrorCode.OK
              ? node != null
                  && (of.usesExtension()
                      ? new ExtensionModel(log.model()).showsList(of, reply, zxid)
                      : shows(reply, node))
              : node == null;
      if (!isEqual) {
        throw violation(
            "a read shows the tree at the zxid of its reply",
            "error=" + error + " reply=" + reply + " model=" + node,
            call,
            zxid);
      }
    }

    private void check(String guarantee, boolean isKept, Call call, long zxid) {
      if (!isKept) {
        throw violation(guarantee, "", call, zxid);
      }
    }

    private Violation violation(String guarantee, String details, Call call, long zxid) {
      return new Violation(
          guarantee,
          "%s session=%s zxid=%s seen=%s synced=%s %s"
              .formatted(details, hex(id), hex(zxid), hex(seenZxid), hex(syncedZxid), call));
    }
  }

  /** The servers' logs. */
  interface Servers {
    /** Whether a server's transaction with that zxid is committed. */
    boolean isCommitted(int server, long zxid);
  }

  private final CommittedLog log;
  private final Servers servers;

  /** Sequential znodes, with the czxid of their parents. */
  private final Set<String> sequential = new HashSet<>();

  /** The newest write that any client has a reply to. */
  private long answeredZxid;

  HistoryChecker(CommittedLog log, Servers servers) {
    this.log = log;
    this.servers = servers;
  }

  Session session() {
    return new Session();
  }

  /** Whether a reply with that error says something about the tree. */
  private static boolean showsTree(ErrorCode error) {
    return switch (error) {
      case SESSION_MOVED,
          SESSION_EXPIRED,
          CONNECTION_LOSS,
          NOT_READ_ONLY,
          EPHEMERAL_ON_LOCAL_SESSION ->
          false;
      default -> true;
    };
  }

  private static boolean shows(Reply reply, TreeModel.Node node) {
    if (reply instanceof Reply.OfStat of) {
      return shows(of.stat(), node);
    }
    if (reply instanceof Reply.OfData of) {
      return shows(of.stat(), node) && Arrays.hashCode(of.data()) == node.dataHash;
    }
    if (reply instanceof Reply.OfNamesAndStat of) {
      return shows(of.stat(), node) && hashOf(of.names()) == node.childrenHash;
    }
    return reply instanceof Reply.OfNames of
        && of.names().size() == node.children
        && hashOf(of.names()) == node.childrenHash;
  }

  private static int hashOf(List<String> names) {
    return names.stream().mapToInt(String::hashCode).sum();
  }

  static boolean shows(Stat stat, TreeModel.Node node) {
    return stat.czxid() == node.czxid
        && stat.mzxid() == node.mzxid
        && stat.pzxid() == node.pzxid
        && stat.version() == node.version
        && stat.cversion() == node.cversion()
        && stat.aversion() == node.aversion
        && stat.ephemeralOwner() == node.ephemeralOwner()
        && stat.dataLength() == node.dataLength
        && stat.numChildren() == node.children;
  }
}
