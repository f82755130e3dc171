package conclave.server.admin;

import conclave.state.PathsBySession;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * An answer for operators, which isn't captured yet.
 *
 * @param memoryBytes what must be reserved before the capture
 * @param capture returns the pieces, at least one, which are encoded when they are read
 */
public record Report(long memoryBytes, Function<Retention, Iterator<byte[]>> capture) {
  public static final int PIECE_BYTES = 64 << 10;

  /** Sums up what the captured paths of one report keep alive. One thread uses it at a time. */
  public static final class Retention {
    private final List<LongSupplier> parts = new ArrayList<>();

    public Map<Long, List<String>> of(PathsBySession captured) {
      parts.add(captured.retainedBytes());
      return captured.paths();
    }

    long bytes() {
      return parts.stream().mapToLong(LongSupplier::getAsLong).sum();
    }
  }

  public static Report of(String shortText) {
    return new Report(0, retention -> Text.of(shortText).pieces());
  }
}
