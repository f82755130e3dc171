package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import conclave.protocol.Paths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The names of a queue's items, and the choice of the next ones for a consumer. They are followed
 * while the queue is in use, and listed again after a pause ({@link IdleTimer}). Confined to the
 * client's thread.
 */
final class ItemNames {
  private static final int MOST_OVERTAKEN = 200;
  private static final long LONGEST_SLEEP_MS = Duration.ofDays(1).toMillis();

  private final ConclaveClient client;
  private final String path;
  private final @Nullable String lockPath;
  private final ItemFormat format;
  private final Runnable changed;
  private final Consumer<Throwable> failed;
  private final IdleTimer idle;
  private @Nullable LiveNames names;
  private @Nullable LiveNames locked;
  private @Nullable Registration wakeUp;

  /** The number of consecutive items that other consumers have taken first. */
  private int misses;

  /**
   * @param lockPath has a child for each item that must not be taken; null if there are no locks
   * @param isBusy whether calls wait for items
   * @param changed called when other items may be chosen than before
   * @param failed called when the items can't be listed, and when the client ends
   */
  ItemNames(
      ConclaveClient client,
      String path,
      @Nullable String lockPath,
      ItemFormat format,
      BooleanSupplier isBusy,
      Runnable changed,
      Consumer<Throwable> failed) {
    this.client = client;
    this.path = path;
    this.lockPath = lockPath;
    this.format = format;
    this.changed = changed;
    this.failed = failed;
    this.idle = new IdleTimer(client, isBusy, this::close);
  }

  /** Begins to follow the items, unless it does already. */
  void use() {
    idle.used();
    if (names == null) {
      if (lockPath != null) {
        locked = follow(lockPath);
      }
      names = follow(path);
    }
  }

  private LiveNames follow(String parent) {
    LiveNames followed =
        new LiveNames(client, parent, format.order(), format::isItem, changed, this::fail);
    followed.start();
    return followed;
  }

  /** The next use tries again, since permissions may have changed. */
  private void fail(Throwable cause) {
    close();
    failed.accept(cause);
  }

  void close() {
    for (LiveNames followed : Arrays.asList(names, locked)) {
      if (followed != null) {
        followed.close();
      }
    }
    names = null;
    locked = null;
    cancelWakeUp();
  }

  boolean isListed() {
    return names != null && names.isListed() && (locked == null || locked.isListed());
  }

  void won() {
    misses = 0;
  }

  void missed() {
    misses++;
  }

  /** Leaves an item out until the items are listed again. */
  void remove(String name) {
    if (names != null) {
      names.remove(name);
    }
  }

  /**
   * The first items that may be taken. All consumers try the first items, so a consumer that has
   * often lost the race skips some at random.
   */
  List<String> choose(int count, Predicate<String> isFree) {
    int left =
        misses == 0
            ? 0
            : client.runtime().random().nextInt(Math.min(2 * misses, MOST_OVERTAKEN) + 1);
    List<String> chosen = collect(count, left, isFree);
    return chosen.isEmpty() && left > 0 ? collect(count, 0, isFree) : chosen;
  }

  /** The first item that may be taken, for a caller that only reads it. */
  List<String> first() {
    return collect(1, 0, name -> true);
  }

  private List<String> collect(int count, int overtaken, Predicate<String> isFree) {
    List<String> chosen = new ArrayList<>();
    String first = null;
    int seen = 0;
    for (String name : names == null ? new TreeSet<String>() : names.names()) {
      if (!isFree.test(name) || locked != null && locked.names().contains(name)) {
        continue;
      }
      long waitMs = format.delayMs(name);
      if (waitMs > 0) {
        // Later items in this order are due later.
        wakeUpIn(waitMs);
        break;
      }
      first = first == null ? name : first;
      if (chosen.size() == count || overtaken > 0 && !format.mayOvertake(name, first)) {
        break;
      }
      if (seen++ >= overtaken) {
        chosen.add(name);
      }
    }
    return chosen;
  }

  private void wakeUpIn(long ms) {
    cancelWakeUp();
    wakeUp = client.schedule(changed, Duration.ofMillis(Math.min(ms, LONGEST_SLEEP_MS)));
  }

  private void cancelWakeUp() {
    Registration timer = wakeUp;
    if (timer != null) {
      timer.close();
      wakeUp = null;
    }
  }

  String path() {
    return path;
  }

  String pathOf(String name) {
    return Paths.child(path, name);
  }
}
