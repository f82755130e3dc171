package conclave.bench;

import java.io.IOException;

/** The time from the start of a process with an empty data directory to the first read. */
final class StartScenario implements OneByOne {
  private static final int STARTS_PER_ROUND = 3;

  @Override
  public void measure(Bench bench) throws IOException {
    for (int i = 0; i < STARTS_PER_ROUND; i++) {
      try (ServerProcess server = bench.start(bench.freshDirectory())) {
        bench.record(Metric.START, bench.awaitFirstRead(server, "/"));
      }
    }
  }
}
