package conclave.backup.repository;

import conclave.backup.store.Retries;
import conclave.backup.store.UnreadableFileException;
import java.io.IOException;

/** Tells a damaged file from a store that answers wrongly for a moment, by reading again. */
final class Confirmation {
  private static final int EQUAL_FINDINGS = 3;
  private static final int MOST_READS = 6;

  /** One complete read of a file. */
  interface Read<T> {
    T run() throws IOException;
  }

  private Confirmation() {}

  /**
   * Returns the result of the first read that finds no damage.
   *
   * @throws DamagedFileException if consecutive reads find the same damage
   * @throws UnreadableFileException if the reads keep finding different damage
   */
  static <T> T of(String name, Retries retries, Read<T> read) throws IOException {
    String previous = "";
    int equalFindings = 0;
    for (int reads = 1; ; reads++) {
      try {
        return read.run();
      } catch (DamagedFileException e) {
        String finding = String.valueOf(e.getMessage());
        equalFindings = finding.equals(previous) ? equalFindings + 1 : 1;
        previous = finding;
        if (equalFindings == EQUAL_FINDINGS || e.isVerifiedContent()) {
          throw e;
        }
        if (reads == MOST_READS) {
          throw new UnreadableFileException(name, "the store delivers other bytes each time", e);
        }
        retries.pauseAfter(equalFindings);
      }
    }
  }
}
