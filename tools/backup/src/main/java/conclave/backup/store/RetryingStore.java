package conclave.backup.store;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats calls while a store is unreachable, uploads large files in parts, and resumes downloads.
 * A file that keeps failing while the store answers other calls is unreadable.
 */
public final class RetryingStore implements ObjectStore {
  /** A store that has never answered probably has a wrong address. */
  private static final int ATTEMPTS_AT_FIRST_CONTACT = 3;

  private static final int FAILURES_OF_UNREADABLE_FILE = 3;

  /** Limits the attempts of a call that ends by a timeout each time. */
  private static final Duration LONGEST_OUTAGE = Duration.ofSeconds(55);

  /** An upload gets a second more for each MiB. */
  private static final Duration SILENCE = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(RetryingStore.class);

  private final ObjectStore store;
  private final Retries retries;
  private final AtomicLong sentParts = new AtomicLong();
  private volatile boolean hasAnswered;

  private interface Call<T> {
    T run() throws IOException;
  }

  private interface Write {
    void run() throws IOException;
  }

  public RetryingStore(ObjectStore store, Retries retries) {
    this.store = store;
    this.retries = retries;
  }

  /**
   * @param readName the file that the call reads; null for other calls
   */
  private <T> T repeat(@Nullable String readName, Call<T> call) throws IOException {
    return repeat(readName, SILENCE, call);
  }

  /** Warns if the call takes longer than usual, because a frozen store or mount causes no error. */
  private <T> T repeat(@Nullable String readName, Duration usual, Call<T> call) throws IOException {
    CompletableFuture<Boolean> isLate =
        new CompletableFuture<Boolean>().completeOnTimeout(true, usual.toSeconds(), SECONDS);
    var unused =
        isLate.thenAccept(late -> {
          if (late) {
            LOG.warn("{} hasn't completed a request in {} s. Waiting.", store, usual.toSeconds());
          }
        });
    try {
      return retry(readName, call);
    } finally {
      isLate.complete(false);
    }
  }

  private <T> T retry(@Nullable String readName, Call<T> call) throws IOException {
    long beganNanos = 0;
    int failuresOfFile = 0;
    Retries allowed =
        hasAnswered ? retries : new Retries(ATTEMPTS_AT_FIRST_CONTACT, retries.firstPause());
    for (int attempt = 1; ; attempt++) {
      try {
        T result = call.run();
        hasAnswered = true;
        return result;
      } catch (UnreachableStoreException e) {
        beganNanos = attempt == 1 ? System.nanoTime() : beganNanos;
        if (!hasAnswered && e.isThrottled()) {
          // The address is right, and even follow ends if its first call fails.
          allowed = retries.prolonged();
        }
        if (readName != null && attempt > 1) {
          failuresOfFile = !e.isThrottled() && answersBeside(readName) ? failuresOfFile + 1 : 0;
          if (failuresOfFile == FAILURES_OF_UNREADABLE_FILE) {
            throw new UnreadableFileException(readName, e.reason(), e);
          }
        }
        if (failuresOfFile == 0 && isLast(attempt, allowed, beganNanos)) {
          throw e;
        }
        allowed.pauseAfter(failuresOfFile == 0 ? attempt : failuresOfFile + 1);
      }
    }
  }

  private static boolean isLast(int attempt, Retries allowed, long beganNanos) {
    return attempt >= allowed.attempts()
        || System.nanoTime() - beganNanos > LONGEST_OUTAGE.toNanos();
  }

  /** An empty folder is no answer, because a lost mount looks like that. */
  private boolean answersBeside(String name) {
    String folder = name.replaceFirst("/.*", "");
    try {
      return !store.list(folder).isEmpty() || folder.equals(name);
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void put(String name, Path file) throws IOException {
    long bytes = file.toFile().length();
    if (store instanceof MultipartStore multipart && bytes > FilePart.USUAL_BYTES) {
      putInParts(repeat(null, () -> multipart.beginUpload(name)), file, bytes);
    } else {
      repeatWrite(bytes, () -> store.put(name, file));
    }
  }

  /** Each part has attempts of its own, so an upload continues for as long as it advances. */
  private void putInParts(MultipartStore.Upload upload, Path file, long bytes) throws IOException {
    List<FilePart> parts = FilePart.split(file, bytes);
    RetryingStore patient = new RetryingStore(store, retries.prolonged());
    patient.hasAnswered = true;
    try {
      for (FilePart part : parts) {
        patient.repeatWrite(part.bytes(), () -> upload.send(part));
        sentParts.incrementAndGet();
      }
      patient.repeatWrite(FilePart.USUAL_BYTES, () -> upload.complete(parts));
    } catch (IOException | RuntimeException e) {
      upload.abort();
      throw e;
    }
  }

  /** Counts the uploaded parts of all large files. */
  public long sentParts() {
    return sentParts.get();
  }

  private void repeatWrite(long bytes, Write write) throws IOException {
    repeat(
        null,
        SILENCE.plusSeconds(bytes >> 20),
        () -> {
          write.run();
          return true;
        });
  }

  @Override
  public @Nullable InputStream open(String name, long offset) throws IOException {
    Resuming download = new Resuming(name, offset);
    return repeat(name, download::connect) ? download : null;
  }

  @Override
  public @Nullable Version read(String name) throws IOException {
    return repeat(name, () -> Optional.ofNullable(store.read(name))).orElse(null);
  }

  @Override
  public boolean replace(String name, @Nullable Version expected, byte[] bytes) throws IOException {
    return repeat(null, () -> store.replace(name, expected, bytes));
  }

  @Override
  public void delete(String name) throws IOException {
    repeatWrite(0, () -> store.delete(name));
  }

  @Override
  public List<Listed> list(String folderPrefix) throws IOException {
    return repeat(null, () -> store.list(folderPrefix));
  }

  @Override
  public boolean provesAbsence() {
    return store.provesAbsence();
  }

  @Override
  public void close() {
    store.close();
  }

  @Override
  public String toString() {
    return store.toString();
  }

  /** Each read has attempts of its own, so a download continues for as long as it advances. */
  private final class Resuming extends Download {
    private final String name;
    private long offset;
    private @Nullable InputStream in;

    Resuming(String name, long offset) {
      this.name = name;
      this.offset = offset;
    }

    boolean connect() throws IOException {
      in = store.open(name, offset);
      return in != null;
    }

    @Override
    int readSome(byte[] bytes, int from, int count) throws IOException {
      int found = repeat(name, () -> attempt(bytes, from, count));
      offset += Math.max(found, 0);
      return found;
    }

    /** A file that was deleted meanwhile ends here. */
    private int attempt(byte[] bytes, int from, int count) throws IOException {
      try {
        if (in == null) {
          in = store.open(name, offset);
        }
        return in == null ? -1 : in.read(bytes, from, count);
      } catch (UnreachableStoreException e) {
        close();
        throw e;
      }
    }

    @Override
    public void close() {
      InputStream open = in;
      in = null;
      try {
        if (open != null) {
          open.close();
        }
      } catch (IOException broken) {
        // The bytes that were read stay valid.
      }
    }
  }
}
