package conclave.recipes;

import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Outcome;
import conclave.client.Registration;
import conclave.client.WatchEvent;
import conclave.client.WatchListener;
import conclave.client.WatchMode;
import conclave.protocol.EventType;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The names of a znode's children, in order and up to date. They are listed once for each
 * connection. Then a recursive watch reports the name of each child that is created or deleted.
 * Confined to the client's thread.
 */
final class LiveNames implements WatchListener {
  private final ConclaveClient client;
  private final String path;
  private final Predicate<String> wanted;
  private final Runnable changed;
  private final Consumer<Throwable> failed;
  private final NavigableSet<String> names;
  private Consumer<String> added = name -> {};
  private @Nullable Stat parent;
  private @Nullable Registration watch;
  private @Nullable Registration end;
  private boolean listed;
  private boolean listing;
  private boolean stale;
  private boolean closed;

  /**
   * @param wanted selects children
   * @param changed called when the names are listed, and after changes
   * @param failed called at most once, when the server refuses the watch or the client has ended
   */
  LiveNames(
      ConclaveClient client,
      String path,
      Comparator<String> order,
      Predicate<String> wanted,
      Runnable changed,
      Consumer<Throwable> failed) {
    this.client = client;
    this.path = path;
    this.wanted = wanted;
    this.changed = changed;
    this.failed = failed;
    this.names = new TreeSet<>(order);
  }

  /** Also reports each name that is new, for owners that must not search all names for it. */
  LiveNames onAdded(Consumer<String> listener) {
    added = listener;
    return this;
  }

  void start() {
    end = client.onEnd(this::fail);
    RecipeCalls.untilAnswered(
            client, () -> client.addWatch(path, WatchMode.PERSISTENT_RECURSIVE, this))
        .whenComplete((set, failure) -> {
          if (set != null && closed) {
            set.close();
          } else if (set != null) {
            watch = set;
            list();
          } else {
            fail(failure);
          }
        });
  }

  /** Whether the names are known. False while they are listed again for a new connection. */
  boolean isListed() {
    return listed && !listing;
  }

  /** The current names, not a copy. */
  NavigableSet<String> names() {
    return names;
  }

  /** The znode itself when it was listed; null if it didn't exist. */
  @Nullable Stat parent() {
    return parent;
  }

  void remove(String name) {
    names.remove(name);
  }

  void close() {
    closed = true;
    RecipeCalls.close(watch);
    RecipeCalls.close(end);
  }

  private void fail(@Nullable Throwable failure) {
    if (!closed) {
      close();
      failed.accept(ConclaveException.causeOf(failure));
    }
  }

  @Override
  public void changed(WatchEvent event) {
    if (closed) {
      return;
    }
    if (event.path().equals(path)) {
      if (event.type() == EventType.NODE_DELETED) {
        names.clear();
      } else if (event.type() == EventType.NODE_CREATED) {
        mayHaveMissed();
      }
      return;
    }
    if (!Paths.parent(event.path()).equals(path)) {
      return;
    }
    String name = Paths.name(event.path());
    boolean different =
        switch (event.type()) {
          case NODE_CREATED -> wanted.test(name) && names.add(name);
          case NODE_DELETED -> wanted.test(name) && names.remove(name);
          default -> false;
        };
    if (different && event.type() == EventType.NODE_CREATED) {
      added.accept(name);
    }
    if (different) {
      changed.run();
    }
  }

  @Override
  public void mayHaveMissed() {
    if (watch != null) {
      list();
    }
  }

  private void list() {
    if (listing) {
      stale = true;
      return;
    }
    listing = true;
    stale = false;
    RecipeCalls.untilAnswered(client, () -> client.getChildren(path))
        .whenComplete(this::wereListed);
  }

  private void wereListed(@Nullable Outcome<Children> outcome, @Nullable Throwable failure) {
    listing = false;
    if (closed) {
      return;
    }
    if (outcome == null) {
      fail(failure);
      return;
    }
    List<String> now =
        outcome.value().map(Children::names).orElse(List.of()).stream().filter(wanted).toList();
    Set<String> before = new HashSet<>(names);
    names.clear();
    names.addAll(now);
    parent = outcome.value().map(Children::stat).orElse(null);
    listed = true;
    now.stream().filter(name -> !before.contains(name)).forEach(added);
    changed.run();
    if (stale) {
      list();
    }
  }
}
