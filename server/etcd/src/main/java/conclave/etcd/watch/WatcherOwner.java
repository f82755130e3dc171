package conclave.etcd.watch;

import java.util.List;

/** Receives the events of its watchers, on the event loop of the {@link WatchHub}. */
public interface WatcherOwner {

  /**
   * Handles new events. May remove the watcher from the hub, but not call {@link WatchHub#update}.
   *
   * @param nextRevision there are no other events before it
   */
  void deliver(KeyWatcher watcher, List<TranslatedEvent> events, long nextRevision);

  /** The hub can't deliver events from a revision on: the owner must look into the history. */
  void suspend(KeyWatcher watcher, long nextRevision);
}
