package conclave.replica.session;

import conclave.protocol.ErrorCode;
import conclave.protocol.JuteWriter;
import conclave.protocol.OpCode;
import conclave.protocol.RecordTooLargeException;
import conclave.protocol.Reply;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import conclave.replica.admission.UnreadBytes;
import conclave.replica.admission.WatchLimit;
import conclave.state.CapturedReply;
import conclave.state.StateMachine;
import conclave.state.WatchTable;
import conclave.state.WatchTable.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests that change nothing: reads of the tree, and setting and removing watches.
 *
 * <p>A reply may show changes whose events were delivered only while it was made. These events must
 * leave first, so the reply is discarded, the deliveries are passed on, and the request is answered
 * again; in the end while no change is applied, so that nothing can overtake it.
 */
final class Reads {
  private static final int OPTIMISTIC_ATTEMPTS = 3;

  /** A longer reply takes so long that changes would overtake it again. */
  private static final int LARGEST_REPEATED_BYTES = 64 * 1024;

  /** Building a znode's path takes as long as so many bytes of a reply. */
  private static final int PATH_BYTES = 32;

  /** The same for examining a child. */
  private static final int CHILD_BYTES = 8;

  private static final int EXAMINED_FOR_A_PAGE = 2000;

  /**
   * The reply for one znode is encoded directly from the tree, up to the length of so many pieces.
   */
  private static final int DIRECT_PIECES = 4;

  /** So is a list of up to so many children, which is a third faster than a capture. */
  private static final int DIRECT_CHILDREN = 100;

  private static final int HEADER_BYTES = Integer.BYTES + ReplyHeader.LENGTH;

  private enum Result {
    ANSWERED,
    REFUSED,
    POSTPONED
  }

  private final SessionLoop loop;
  private @Nullable JuteWriter direct;

  Reads(SessionLoop loop) {
    this.loop = loop;
  }

  /** Returns false if the read must be repeated: after a backlog of events, or with memory. */
  boolean serve(ClientSession session, int xid, Request request, long receivedNanos) {
    Result result;
    try {
      result =
          isPlain(request) && serveOptimistically(session, xid, request)
              ? Result.ANSWERED
              : serveExclusively(session, state -> read(session, xid, request, state));
    } catch (RecordTooLargeException tooLongForDirectReply) {
      result = serveExclusively(session, state -> capture(session, xid, request, state));
    }
    if (result == Result.POSTPONED) {
      return false;
    }
    if (!session.isSendingPieces()) {
      session.endLongReply();
    }
    if (result == Result.REFUSED) {
      return true;
    }
    if (request instanceof Request.OfPath of) {
      session.link().read(of.path());
    } else if (request instanceof Request.MultiRead multi) {
      session.link().read(multi);
    }
    session.replied(false, request.op(), xid, loop.lastAppliedZxid(), receivedNanos);
    session.link().served(request, receivedNanos);
    return true;
  }

  private static Result refuse(
      ClientSession session, int xid, Request request, ErrorCode error, String why) {
    String path = request instanceof Request.OfPath of ? " of " + of.path() : "";
    String advice =
        request instanceof Request.MultiRead
            ? "read fewer znodes at once (in ClickHouse: max_block_size)"
            : "`conclave ls` and `conclave delete -r` read in pages";
    session
        .link()
        .reportRefusal("a %s%s whose reply %s; %s".formatted(request.op(), path, why, advice));
    session.refuseRead(xid, error);
    session.link().refused(request, error);
    return Result.REFUSED;
  }

  /** Starts a frame in a writer that throws {@link RecordTooLargeException} for a long reply. */
  private JuteWriter beginDirectReply() {
    if (direct == null) {
      direct = new JuteWriter(HEADER_BYTES, DIRECT_PIECES * loop.settings().pieceBytes());
    }
    direct.reset();
    direct.writeInt(0);
    return direct;
  }

  private boolean serveOptimistically(ClientSession session, int xid, Request request) {
    for (int attempt = 0; attempt < OPTIMISTIC_ATTEMPTS && loop.catchUp(); attempt++) {
      if (!session.isOpen()) {
        return true;
      }
      JuteWriter writer = beginDirectReply();
      loop.reply(xid, request, session.reader(), writer);
      if (!loop.hasDeliveries()) {
        session.endReply(writer);
        return true;
      }
      if (writer.length() > LARGEST_REPEATED_BYTES) {
        break;
      }
    }
    return false;
  }

  /** Reads while no change is applied, and so nothing delivered. */
  private Result serveExclusively(
      ClientSession session, Function<StateMachine, Supplier<Result>> read) {
    Optional<Supplier<Result>> rest;
    do {
      // Not inside of look: what is passed on may close sessions, which looks at the tree, too.
      boolean isCurrent = loop.catchUp();
      if (!isCurrent || !session.isOpen()) {
        return session.isOpen() ? Result.POSTPONED : Result.ANSWERED;
      }
      rest =
          loop.look(
              state -> loop.hasDeliveries() ? Optional.empty() : Optional.of(read.apply(state)));
    } while (rest.isEmpty());
    return rest.get().get();
  }

  /** Returns the part of the work that needs no lock. */
  private Supplier<Result> read(
      ClientSession session, int xid, Request request, StateMachine state) {
    if (request.setsWatches() && refusesWatches(session, xid, request)) {
      return () -> Result.ANSWERED;
    }
    return tryReply(session, xid, request, state)
        ? () -> Result.ANSWERED
        : capture(session, xid, request, state);
  }

  /** Like {@link #read}, for a reply whose length depends on the tree. */
  private Supplier<Result> capture(
      ClientSession session, int xid, Request request, StateMachine state) {
    long bytes = state.captureBytes(request, session.reader());
    if (bytes > loop.unreservedBytes() && !session.longReply().tryReserve(bytes)) {
      return () -> awaitMemory(session, xid, request, bytes);
    }
    if (request.usesExtension()) {
      chargeScans(session, request, state);
    }
    if (request instanceof Request.GetEphemerals) {
      // The reply may be short, but all ephemerals are compared with the prefix.
      loop.charge(session, (long) PATH_BYTES * state.ephemeralCount(session.sessionId()));
    }
    long zxid = loop.lastAppliedZxid();
    CapturedReply reply = state.capture(request, session.reader());
    List<Request.OfPath> watched = new ArrayList<>();
    if (request.setsWatches() && !trySetWatches(session, xid, request, reply, watched)) {
      return () -> Result.ANSWERED;
    }
    return () -> {
      long length = HEADER_BYTES + reply.remainingBytes();
      if (length <= maxReplyBytes(request)) {
        session.reply(xid, zxid, reply);
        return Result.ANSWERED;
      }
      loop.charge(session, SessionLoop.MAX_REPLY_BYTES);
      loop.look(tree -> {
        removeWatches(session, watched);
        return true;
      });
      return refuse(
          session,
          xid,
          request,
          ErrorCode.MARSHALLING_ERROR,
          "is too long (%s bytes, limit %s)".formatted(length, maxReplyBytes(request)));
    };
  }

  /** ClickHouse reads a whole block in one multiRead, and accepts a frame of any length. */
  private static int maxReplyBytes(Request request) {
    return request instanceof Request.MultiRead multi && multi.keepsTypes()
        ? Integer.MAX_VALUE
        : SessionLoop.MAX_REPLY_BYTES;
  }

  private Result awaitMemory(ClientSession session, int xid, Request request, long bytes) {
    if (!session.longReply().isHopeless()) {
      session.requests().awaitMemory();
      return Result.POSTPONED;
    }
    UnreadBytes unread = loop.admission().unread();
    return refuse(
        session,
        xid,
        request,
        session.longReply().isTooLarge() ? ErrorCode.MARSHALLING_ERROR : ErrorCode.THROTTLED_OP,
        "is too long for the free memory (%s bytes of %s)".formatted(bytes, unread.setting()));
  }

  /** A filtered list or a page can be short although many children were examined. */
  private void chargeScans(ClientSession session, Request request, StateMachine state) {
    for (Request part : request.parts()) {
      Stat parent =
          part.usesExtension() && part instanceof Request.OfPath of ? state.stat(of.path()) : null;
      if (parent != null) {
        int examined =
            part instanceof Request.FilteredList
                ? parent.numChildren()
                : Math.min(parent.numChildren(), EXAMINED_FOR_A_PAGE);
        loop.charge(session, (long) CHILD_BYTES * examined);
      }
    }
  }

  /** Returns false if the reply must be captured instead. */
  private boolean tryReply(ClientSession session, int xid, Request request, StateMachine state) {
    if ((request instanceof Request.AddWatch || request instanceof Request.Watches)
        && !state.reaches(((Request.OfPath) request).path(), session.ids())) {
      // Even checkWatches reveals a change, because a one-time watch is gone after it.
      reply(session, xid, ErrorCode.NO_AUTH, Reply.NOTHING);
    } else if (request instanceof Request.AddWatch add) {
      ErrorCode error = addWatch(session, add);
      reply(session, xid, error, error == ErrorCode.OK ? new Reply.OfNumber(0) : Reply.NOTHING);
    } else if (request instanceof Request.Watches watches) {
      reply(session, xid, checkOrRemove(session, watches), Reply.NOTHING);
    } else if (request instanceof Request.SetWatches set) {
      session.setsWatches();
      loop.charge(session, (long) SessionLoop.WATCH_BYTES * pathsOf(set));
      state.setWatches(set, session, loop.watches(), (event, watcher) -> session.notify(event));
      reply(session, xid, ErrorCode.OK, Reply.NOTHING);
    } else if (request instanceof Request.WhoAmI) {
      reply(session, xid, ErrorCode.OK, new Reply.OfClients(loop.whoAmI(session.ids())));
    } else if (request.op().isPointRead()
        || request instanceof Request.GetChildren list
            && state.childCount(list.path()) <= DIRECT_CHILDREN) {
      JuteWriter writer = beginDirectReply();
      setWatch(session, request, loop.reply(xid, request, session.reader(), writer));
      session.endReply(writer);
    } else {
      return false;
    }
    return true;
  }

  /**
   * Sets the watches of the parts that were answered, and lists the new ones in {@code added}. At a
   * limit it sets none, replies with a refusal, and returns false.
   */
  private boolean trySetWatches(
      ClientSession session,
      int xid,
      Request request,
      CapturedReply reply,
      List<Request.OfPath> added) {
    List<Request> parts = request.parts();
    for (int i = 0; i < parts.size(); i++) {
      Request part = parts.get(i);
      if (part.watch()
          && part instanceof Request.OfPath read
          && !loop.watches().contains(read.path(), session, modeOf(read))) {
        if (refusesWatches(session, xid, request)) {
          removeWatches(session, added);
          return false;
        }
        loop.charge(session, SessionLoop.WATCH_BYTES);
        setWatch(session, read, reply.errorOfPart(i));
        added.add(read);
      }
    }
    return true;
  }

  private void removeWatches(ClientSession session, List<Request.OfPath> reads) {
    reads.forEach(each -> loop.watches().remove(each.path(), session, modeOf(each)));
  }

  private static int pathsOf(Request.SetWatches set) {
    return set.data().size()
        + set.exist().size()
        + set.child().size()
        + set.persistent().size()
        + set.persistentRecursive().size();
  }

  private void reply(ClientSession session, int xid, ErrorCode error, Reply body) {
    session.reply(xid, loop.lastAppliedZxid(), error, body);
  }

  /** Replies to a request that would set too many watches, or closes the connection. */
  private boolean refusesWatches(ClientSession session, int xid, Request request) {
    WatchLimit.Usage used = loop.watchUsage(session);
    String limit =
        request instanceof Request.SetWatches
            ? loop.admission()
                .admitRenewedWatches(
                    session.sessionId(), session.timeoutMs(), used, loop.nowNanos())
            : loop.admission().refusalOfWatch(session.tenant(), used);
    if (limit == null) {
      return false;
    }
    if (request instanceof Request.SetWatches) {
      // Clients ignore the reply, and would wait for events that never come.
      session.link().refuse(limit);
    } else {
      session.link().reportRefusal(limit);
      reply(session, xid, ErrorCode.BAD_ARGUMENTS, Reply.NOTHING);
    }
    return true;
  }

  /** Whether the reply depends on nothing but the tree, and is cheap to repeat. */
  private static boolean isPlain(Request request) {
    return request.op().isPointRead() && !request.setsWatches();
  }

  /** Sets the watch of a read. Only exists can wait for a znode that doesn't exist yet. */
  private void setWatch(ClientSession session, Request request, ErrorCode error) {
    boolean found = error == ErrorCode.OK;
    if (request instanceof Request.GetData get && get.watch() && found) {
      add(session, get.path(), Mode.DATA);
    } else if (request instanceof Request.Exists exists && exists.watch()) {
      if (found || error == ErrorCode.NO_NODE) {
        add(session, exists.path(), Mode.DATA);
      }
    } else if (request instanceof Request.OfChildren children && children.watch() && found) {
      add(session, children.path(), Mode.CHILD);
    }
  }

  private void add(ClientSession session, String path, Mode mode) {
    session.setsWatches();
    loop.watches().add(path, session, mode);
  }

  private ErrorCode addWatch(ClientSession session, Request.AddWatch request) {
    switch (request.mode()) {
      case Request.AddWatch.PERSISTENT -> add(session, request.path(), Mode.PERSISTENT);
      case Request.AddWatch.PERSISTENT_RECURSIVE ->
          add(session, request.path(), Mode.PERSISTENT_RECURSIVE);
      default -> {
        return ErrorCode.MARSHALLING_ERROR;
      }
    }
    return ErrorCode.OK;
  }

  /** checkWatches and removeWatches, by the numbers of ZooKeeper's WatcherType. */
  private ErrorCode checkOrRemove(ClientSession session, Request.Watches request) {
    boolean remove = request.op() == OpCode.REMOVE_WATCHES;
    WatchTable table = loop.watches();
    String path = request.path();
    if (request.watcherType() == 3) {
      boolean any = remove ? table.removeAny(path, session) : table.containsAny(path, session);
      return any ? ErrorCode.OK : ErrorCode.NO_WATCHER;
    }
    Mode mode = modeOf(request.watcherType());
    if (mode == null) {
      return ErrorCode.MARSHALLING_ERROR;
    }
    boolean there =
        remove ? table.remove(path, session, mode) : table.contains(path, session, mode);
    return there ? ErrorCode.OK : ErrorCode.NO_WATCHER;
  }

  private static Mode modeOf(Request.OfPath read) {
    return read instanceof Request.OfChildren ? Mode.CHILD : Mode.DATA;
  }

  private static @Nullable Mode modeOf(int watcherType) {
    return switch (watcherType) {
      case 1 -> Mode.CHILD;
      case 2 -> Mode.DATA;
      case 4 -> Mode.PERSISTENT;
      case 5 -> Mode.PERSISTENT_RECURSIVE;
      default -> null;
    };
  }
}
