package conclave.backup.capture;

import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and counts the losses of files that a backup has written. Thread-safe. */
final class Losses {
  private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);

  private final AtomicLong total = new AtomicLong();

  void report(String message) {
    LOG.error("{}", message);
    total.incrementAndGet();
  }

  long total() {
    return total.get();
  }
}
