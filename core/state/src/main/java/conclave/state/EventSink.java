package conclave.state;

import java.util.List;

/** Receives the watch events of changes, in the order of the changes. */
@FunctionalInterface
public interface EventSink {

  /** Discards all events. */
  EventSink NONE = (event, watcher) -> {};

  /** Receives an event. Called with the tree locked, so it must only queue the event. */
  void event(WatchEvent event, Watcher watcher);

  /**
   * One event for several watchers of the same table.
   *
   * @param watchers at least two, without duplicates
   */
  default void events(WatchEvent event, List<Watcher> watchers) {
    for (Watcher watcher : watchers) {
      event(event, watcher);
    }
  }
}
