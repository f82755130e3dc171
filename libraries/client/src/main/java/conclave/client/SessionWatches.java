package conclave.client;

import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.Xid;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the watches at the server in sync with those of this client: sets them again on a new
 * connection, delivers events, and removes unused watches. Confined to the client's thread.
 */
final class SessionWatches {
  private static final Logger LOG = LoggerFactory.getLogger(SessionWatches.class);

  /** The kind of watch in removeWatches that means all kinds. */
  private static final int ANY_KIND = 3;

  private final WatchTable table = new WatchTable();
  private final ConnectString target;

  /** The current connection, or null. */
  private final Supplier<@Nullable Pipeline> connection;

  /** The last transaction whose events have all arrived. */
  private long lastCompleteZxid;

  /** Whether the server has confirmed the restored watches of this connection. */
  private boolean restored;

  SessionWatches(ConnectString target, Supplier<@Nullable Pipeline> connection) {
    this.target = target;
    this.connection = connection;
  }

  /** Forgets the last seen transaction, since the ensemble may have lost its data. */
  void forgetPosition() {
    lastCompleteZxid = 0;
  }

  /** Records a request before it is sent, and returns the form in which to send it. */
  Request asking(PendingRequest<?> pending) {
    return pending.parts().isEmpty()
        ? table.asking(pending)
        : new Request.MultiRead(pending.parts().stream().map(table::asking).toList());
  }

  /** Records that a request will never be answered. */
  void notAnswered(PendingRequest<?> pending) {
    table.noLongerInFlight(pending);
    pending.parts().forEach(table::noLongerInFlight);
  }

  void answered(PendingRequest<?> pending, long zxid, ErrorCode error) {
    if (zxid > 0) {
      // A server sends the events of a transaction before any reply that shows it.
      completeTo(zxid);
    }
    table.noLongerInFlight(pending);
    if (table.answered(pending, error)) {
      forgetAtServer(pending.path());
    }
    addAgain(pending.path());
  }

  void notified(EventType type, String path, long zxid) {
    // More events of the same transaction may follow.
    completeTo(Math.max(lastCompleteZxid, zxid - 1));
    for (WatchTable.TriggeredWatches triggered : table.fired(type, path)) {
      WatchEvent event = new WatchEvent(triggered.type(), target.toClient(triggered.path()), zxid);
      triggered.once().forEach(once -> once.fire(event));
      triggered.listeners().forEach(listener -> UserCode.run(() -> listener.changed(event)));
      if (table.isLeftOver(triggered.path())) {
        forgetAtServer(triggered.path());
      }
    }
  }

  private void completeTo(long zxid) {
    if (restored) {
      lastCompleteZxid = zxid;
    }
  }

  /** Sets all watches again on a new connection. */
  void restore(Pipeline on) {
    List<Request.SetWatches> requests = table.restore(lastCompleteZxid);
    restored = requests.isEmpty();
    for (int i = 0; i < requests.size(); i++) {
      boolean isLast = i == requests.size() - 1;
      PendingRequest<PendingRequest.Answer> restoring =
          PendingRequest.own(requests.get(i), Xid.SET_WATCHES);
      restoring.future().thenAccept(answer -> restored(on, answer, isLast));
      on.send(restoring);
    }
  }

  /**
   * Closes the connection if the server refuses to restore the watches, since the client would miss
   * events.
   */
  private void restored(Pipeline on, PendingRequest.Answer answer, boolean isLast) {
    ErrorCode error = ErrorCode.of(answer.header().err());
    if (error == ErrorCode.UNIMPLEMENTED) {
      LOG.warn("{} has no persistent watches: it is older than ZooKeeper 3.6", on.server());
    } else if (error != ErrorCode.OK) {
      on.close("it refused to restore the watches: " + error);
      return;
    }
    restored = restored || isLast;
  }

  /**
   * Reports to persistent watches that they may have missed events while there was no connection.
   */
  void notifyOfGap() {
    notifyOfGap(table.persistentListeners());
  }

  private static void notifyOfGap(List<WatchListener> listeners) {
    listeners.forEach(listener -> UserCode.run(listener::mayHaveMissed));
  }

  /** Removes a one-shot watch whose event the caller no longer waits for. */
  void remove(String path, OneShotWatch.Event event) {
    if (table.remove(path, event)) {
      forgetAtServer(path);
    }
  }

  /** Removes a persistent watch that was closed. */
  void remove(String path, WatchMode mode, WatchListener listener) {
    if (table.remove(path, mode, listener)) {
      forgetAtServer(path);
    }
  }

  /** Fails the one-shot watches, whose session has ended. */
  void failOneShotWatches(ConclaveException cause) {
    table.removeOneShotWatches().forEach(watch -> watch.fail(cause));
  }

  private void forgetAtServer(String path) {
    table.forgotten(path);
    Pipeline current = connection.get();
    if (current != null) {
      current.send(
          PendingRequest.own(new Request.Watches(OpCode.REMOVE_WATCHES, path, ANY_KIND), 0));
    }
  }

  /**
   * Adds a persistent watch again that the server has replaced with another kind of watch at its
   * path.
   */
  private void addAgain(String path) {
    Pipeline current = connection.get();
    Request.AddWatch again = table.addAgain(path);
    if (again != null && current != null) {
      PendingRequest<PendingRequest.Answer> adding = PendingRequest.own(again, 0);
      adding.future().thenAccept(answer -> addedAgain(current, path, answer));
      current.send(adding);
    }
  }

  private void addedAgain(Pipeline on, String path, PendingRequest.Answer answer) {
    ErrorCode error = ErrorCode.of(answer.header().err());
    if (error == ErrorCode.OK) {
      notifyOfGap(table.persistentListeners(path));
    } else {
      on.close("it refused to add a watch again: " + error);
    }
  }
}
