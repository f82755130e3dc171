package conclave.cli.shell.session;

import conclave.cli.common.EventText;
import conclave.cli.shell.terminal.Console;
import conclave.client.WatchEvent;
import conclave.report.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Keeps the watches that the shell has set, and prints their events. Thread-safe. */
public final class Watches {
  public enum Kind {
    DATA,
    CHILDREN,
    PERSISTENT,
    PERSISTENT_RECURSIVE
  }

  private record Entry(String path, Kind kind, Runnable remove) {}

  private final Console console;
  private final boolean json;
  private final Collection<Entry> entries = new ArrayList<>();
  private volatile boolean printing = true;

  Watches(Console console, boolean json) {
    this.console = console;
    this.json = json;
  }

  public boolean isPrinting() {
    return printing;
  }

  public void setPrinting(boolean on) {
    printing = on;
  }

  /** Adds a one-time watch. If it fails, the shell already reports the end of the session. */
  public void add(String path, Kind kind, CompletableFuture<WatchEvent> event) {
    Entry entry = new Entry(path, kind, () -> event.cancel(false));
    synchronized (entries) {
      entries.add(entry);
    }
    event.whenComplete((fired, failure) -> {
      synchronized (entries) {
        entries.remove(entry);
      }
      if (fired != null) {
        print(fired);
      }
    });
  }

  /** Adds a persistent watch. */
  public void add(String path, Kind kind, Runnable remove) {
    synchronized (entries) {
      entries.add(new Entry(path, kind, remove));
    }
  }

  /**
   * Removes watches.
   *
   * @return whether a watch was removed
   */
  public boolean remove(String path, Predicate<Kind> kinds) {
    List<Entry> found = new ArrayList<>();
    synchronized (entries) {
      for (Entry entry : entries) {
        if (entry.path.equals(path) && kinds.test(entry.kind)) {
          found.add(entry);
        }
      }
      entries.removeAll(found);
    }
    found.forEach(entry -> entry.remove.run());
    return !found.isEmpty();
  }

  /** Forgets all watches, because they ended with their session. */
  public void clear() {
    synchronized (entries) {
      entries.clear();
    }
  }

  /** Prints an event in zkCli's format. */
  public void print(WatchEvent event) {
    if (!printing) {
      return;
    }
    if (json) {
      console.tell(Json.line(EventText.json(event)));
      return;
    }
    console.tellEvent("");
    console.tellEvent("WATCHER::");
    console.tellEvent("");
    console.tellEvent(
        "WatchedEvent state:SyncConnected type:"
            + EventText.type(event.type())
            + " path:"
            + event.path()
            + " zxid: "
            + event.zxid());
  }
}
