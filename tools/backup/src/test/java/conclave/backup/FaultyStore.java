package conclave.backup;

import conclave.backup.store.DirectoryStore;
import conclave.backup.store.FullStoreException;
import conclave.backup.store.ObjectStore;
import conclave.backup.store.UnreachableStoreException;
import conclave.backup.store.UnreadableFileException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * A directory that fails on request. It can be away, frozen, full or half-readable until {@link
 * #heal}, and single calls can have a {@link Fault}. Thread-safe.
 */
public final class FaultyStore implements ObjectStore {
  /** The failure of one call. */
  public enum Fault {
    /** Any call fails without an effect. */
    NO_ANSWER,
    /** Any call takes some milliseconds. */
    SLOW,
    /** A write or a deletion takes effect, and then fails. */
    LOST_ANSWER,
    /** A download fails halfway. */
    BROKEN_DOWNLOAD,
    /** A download ends halfway without an error. */
    EARLY_END,
    /** A download has one wrong byte. */
    WRONG_BYTE,
    /** An existing file is reported as missing. */
    MISSING,
    /** A replaced file has its previous content. */
    STALE,
    /** A listing lacks every second file. */
    SHORT_LISTING
  }

  private static final Set<Fault> WRONG_READS =
      Set.of(Fault.EARLY_END, Fault.WRONG_BYTE, Fault.MISSING, Fault.STALE);

  private record Planned(Fault fault, String prefix) {}

  private final Path root;
  private final ObjectStore real;
  private volatile String protectedName;
  private final List<Planned> planned = new ArrayList<>();
  private final Map<String, Version> previous = new HashMap<>();
  private final Map<Thread, String> lastWronglyRead = new HashMap<>();
  private Predicate<String> isUnreadable = name -> false;
  private long capacityBytes = Long.MAX_VALUE;
  private boolean isAway;
  private boolean isFrozen;
  private Random random = new Random(0);
  private double probability;

  public FaultyStore(Path root) {
    this.root = root;
    this.real = new DirectoryStore(root);
  }

  /** Makes every call fail as unreachable, or ends that. */
  public synchronized void away(boolean isAway) {
    this.isAway = isAway;
  }

  /** Blocks every call until {@link #heal}. */
  public synchronized void freeze() {
    isFrozen = true;
  }

  /** Leaves only the space that later deletions free. A replacement needs space for both files. */
  public synchronized void fill() throws IOException {
    capacityBytes = usedBytes();
  }

  /** Refuses to deliver the files with these names. */
  public synchronized void unreadable(Predicate<String> names) {
    isUnreadable = names;
  }

  /** Gives a fault to the next call that can have it, for a name that begins with a prefix. */
  public synchronized void once(Fault fault, String prefix) {
    planned.add(new Planned(fault, prefix));
  }

  /** Whether a fault of {@link #once} has yet to occur. */
  public synchronized boolean hasPlannedFaults() {
    return !planned.isEmpty();
  }

  /**
   * Gives each call each possible fault with a probability. Wrong answers are brief: a thread never
   * gets two in a row for one file.
   */
  public synchronized void randomly(long seed, double probability) {
    this.random = new Random(seed);
    this.probability = probability;
  }

  /** Ends all faults. */
  public synchronized void heal() {
    isAway = false;
    isFrozen = false;
    capacityBytes = Long.MAX_VALUE;
    isUnreadable = name -> false;
    probability = 0;
    planned.clear();
    notifyAll();
  }

  private synchronized boolean has(Fault fault, String name) {
    for (Planned each : planned) {
      if (each.fault() == fault && name.startsWith(each.prefix())) {
        return planned.remove(each);
      }
    }
    boolean isWrongRead = WRONG_READS.contains(fault);
    if (random.nextDouble() >= probability
        || (isWrongRead && name.equals(lastWronglyRead.get(Thread.currentThread())))) {
      return false;
    }
    if (isWrongRead) {
      lastWronglyRead.put(Thread.currentThread(), name);
    }
    return true;
  }

  private void begin(String name) throws IOException {
    if (has(Fault.SLOW, name)) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }
    synchronized (this) {
      try {
        while (isFrozen) {
          wait();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
      if (isAway || has(Fault.NO_ANSWER, name)) {
        throw new UnreachableStoreException(this, "the store is away", null);
      }
    }
  }

  private void endWrite(String name) throws IOException {
    if (has(Fault.LOST_ANSWER, name)) {
      throw new UnreachableStoreException(this, "the answer was lost", null);
    }
  }

  private long usedBytes() throws IOException {
    return root.resolve("index").toFile().length()
        + real.list("").stream()
            .mapToLong(file -> root.resolve(file.name()).toFile().length())
            .sum();
  }

  private synchronized void needSpace(String name, long bytes) throws IOException {
    if (capacityBytes != Long.MAX_VALUE && usedBytes() + bytes > capacityBytes) {
      throw new FullStoreException(this, name, null);
    }
  }

  @Override
  public void put(String name, Path file) throws IOException {
    begin(name);
    needSpace(name, Files.size(file));
    real.put(name, file);
    endWrite(name);
  }

  @Override
  public InputStream open(String name, long offset) throws IOException {
    byte[] bytes = download(name, offset);
    if (bytes == null || !has(Fault.BROKEN_DOWNLOAD, name)) {
      return bytes == null ? null : new ByteArrayInputStream(bytes);
    }
    return new SequenceInputStream(
        new ByteArrayInputStream(bytes, 0, bytes.length / 2),
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new UnreachableStoreException(FaultyStore.this, "connection reset", null);
          }
        });
  }

  @Override
  public Version read(String name) throws IOException {
    byte[] bytes = download(name, 0);
    return bytes == null ? null : new Version(bytes, "");
  }

  private byte[] download(String name, long offset) throws IOException {
    begin(name);
    try (InputStream in = real.open(name, offset)) {
      return in == null ? null : distort(name, in.readAllBytes());
    }
  }

  private synchronized byte[] distort(String name, byte[] bytes) throws IOException {
    if (isUnreadable.test(name)) {
      throw new UnreadableFileException(name, "Input/output error", null);
    }
    if (has(Fault.MISSING, name)) {
      return null;
    }
    if (previous.containsKey(name) && has(Fault.STALE, name)) {
      return previous.get(name).bytes();
    }
    if (has(Fault.EARLY_END, name)) {
      return Arrays.copyOf(bytes, bytes.length / 2);
    }
    if (bytes.length > 0 && has(Fault.WRONG_BYTE, name)) {
      bytes[bytes.length / 2] ^= 1;
      return bytes;
    }
    lastWronglyRead.remove(Thread.currentThread(), name);
    return bytes;
  }

  @Override
  public boolean replace(String name, Version expected, byte[] bytes) throws IOException {
    begin(name);
    needSpace(name, bytes.length);
    boolean isReplaced = real.replace(name, expected, bytes);
    if (isReplaced && expected != null) {
      synchronized (this) {
        previous.put(name, expected);
      }
    }
    endWrite(name);
    return isReplaced;
  }

  /** Refuses to delete this file. */
  public void protect(String name) {
    protectedName = name;
  }

  @Override
  public void delete(String name) throws IOException {
    if (name.equals(protectedName)) {
      throw new IOException(name + " is protected");
    }
    begin(name);
    real.delete(name);
    endWrite(name);
  }

  @Override
  public List<Listed> list(String folderPrefix) throws IOException {
    begin(folderPrefix);
    List<Listed> files = real.list(folderPrefix);
    return has(Fault.SHORT_LISTING, folderPrefix)
        ? files.stream().filter(file -> files.indexOf(file) % 2 == 1).toList()
        : files;
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return real.toString();
  }
}
