package conclave.client;

/**
 * Receives the events of a persistent watch. Runs on the client's own thread and must not block it.
 */
public interface WatchListener {
  /** Called for each change, before any reply that shows the change. */
  void changed(WatchEvent event);

  /**
   * Called when the watch is set again after a lost connection. Changes in between were not
   * reported, since servers don't store them for persistent watches.
   */
  default void mayHaveMissed() {}
}
