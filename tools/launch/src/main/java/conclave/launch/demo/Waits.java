package conclave.launch.demo;

import java.util.stream.LongStream;

/** How long writes have waited for their answers; 0 without writes. */
public record Waits(long medianMs, long longestMs) {
  static Waits of(LongStream nanos) {
    long[] ms = nanos.map(each -> Math.round(each / 1e6)).sorted().toArray();
    return ms.length == 0 ? new Waits(0, 0) : new Waits(ms[ms.length / 2], ms[ms.length - 1]);
  }
}
