package conclave.replica.session;

import conclave.protocol.ErrorCode;
import conclave.protocol.JuteWriter;
import conclave.protocol.OpCode;
import conclave.protocol.RecordTooLargeException;
import conclave.protocol.Reply;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.state.ChildList;
import conclave.state.StateMachine;
import conclave.state.WatchTable;
import conclave.state.WatchTable.Mode;
import java.util.Optional;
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

  private static final int FIRST_MULTI_READ_BYTES = 1024;

  private static final Runnable NOTHING = () -> {};

  private final SessionLoop loop;

  Reads(SessionLoop loop) {
    this.loop = loop;
  }

  /** Returns false if the read must be repeated in a later turn, after a backlog of events. */
  boolean serve(ClientSession session, int xid, Request request, long receivedNanos) {
    try {
      boolean isDone =
          isPlain(request) && serveOptimistically(session, xid, request)
              || serveExclusively(session, xid, request);
      if (!isDone) {
        return false;
      }
    } catch (RecordTooLargeException e) {
      // A multiRead can ask in one frame for more than all memory.
      session.refuseReply(request.op(), e);
      return true;
    }
    if (request instanceof Request.OfPath of) {
      session.link().read(of.path());
    }
    session.replied(false, request.op(), xid, loop.lastAppliedZxid(), receivedNanos);
    return true;
  }

  private boolean serveOptimistically(ClientSession session, int xid, Request request) {
    for (int attempt = 0; attempt < OPTIMISTIC_ATTEMPTS && loop.catchUp(); attempt++) {
      if (!session.isOpen()) {
        return true;
      }
      JuteWriter writer = session.beginReply();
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
  private boolean serveExclusively(ClientSession session, int xid, Request request) {
    Optional<Runnable> rest;
    do {
      // Not inside of look: what is passed on may close sessions, which looks at the tree, too.
      boolean isCurrent = loop.catchUp();
      if (!isCurrent || !session.isOpen()) {
        return !session.isOpen();
      }
      rest =
          loop.look(
              state ->
                  loop.hasDeliveries()
                      ? Optional.empty()
                      : Optional.of(read(session, xid, request, state)));
    } while (rest.isEmpty());
    rest.get().run();
    return true;
  }

  /** Returns the part of the work that needs no lock. */
  private Runnable read(ClientSession session, int xid, Request request, StateMachine state) {
    if (setsWatches(request) && refusesWatches(session, xid, request)) {
      return NOTHING;
    }
    if (request instanceof Request.GetChildren get) {
      long zxid = loop.lastAppliedZxid();
      ChildList children = state.children(get, session.reader());
      setWatch(session, request, children.error());
      return () -> reply(session, xid, zxid, children);
    }
    if (request instanceof Request.GetEphemerals) {
      // The reply may be short, but all ephemerals are compared with the prefix.
      loop.charge(session, (long) PATH_BYTES * state.ephemeralCount(session.sessionId()));
    }
    reply(session, xid, request, state);
    return NOTHING;
  }

  private static void reply(ClientSession session, int xid, long zxid, ChildList children) {
    JuteWriter writer = session.beginReply();
    ReplyHeader.write(writer, xid, zxid, children.error().code());
    children.write(writer);
    session.endReply(writer);
  }

  private void reply(ClientSession session, int xid, Request request, StateMachine state) {
    if (request instanceof Request.AddWatch add) {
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
    } else {
      JuteWriter writer =
          request instanceof Request.MultiRead ? beginMultiRead() : session.beginReply();
      ErrorCode error = loop.reply(xid, request, session.reader(), writer);
      setWatch(session, request, error);
      session.endReply(writer);
    }
  }

  private JuteWriter beginMultiRead() {
    JuteWriter writer = new JuteWriter(FIRST_MULTI_READ_BYTES, loop.settings().multiReadBytes());
    writer.writeInt(0);
    return writer;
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
    String limit = loop.refusalOfWatches(session, request instanceof Request.SetWatches);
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
    return !(request instanceof Request.Watches
        || request instanceof Request.WhoAmI
        || request instanceof Request.GetChildren
        || request instanceof Request.GetEphemerals
        || request instanceof Request.MultiRead
        || setsWatches(request));
  }

  private static boolean setsWatches(Request request) {
    return switch (request.op()) {
      case ADD_WATCH, SET_WATCHES, SET_WATCHES2 -> true;
      default ->
          request instanceof Request.GetData get && get.watch()
              || request instanceof Request.Exists exists && exists.watch()
              || request instanceof Request.GetChildren children && children.watch();
    };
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
    } else if (request instanceof Request.GetChildren children && children.watch() && found) {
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
