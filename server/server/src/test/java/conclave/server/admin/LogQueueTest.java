package conclave.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.LogLines;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogQueueTest {
  @Test
  void aBlockedOutputDropsCountsAndReportsOrdinaryLines() {
    LogQueue queue = new LogQueue();
    Semaphore output = new Semaphore(0);
    List<Integer> written = new CopyOnWriteArrayList<>();
    long droppedBefore = LogQueue.droppedLines();
    try (LogLines log = new LogLines(LogQueue.class)) {
      queue.add(1, false, output::acquireUninterruptibly);
      IntStream.range(0, 6).forEach(line -> queue.add(1 << 20, line == 5, () -> written.add(line)));
      assertThat(LogQueue.flush(1)).isFalse();
      output.release();
      assertThat(LogQueue.flush(20_000)).isTrue();
      assertThat(written).containsExactly(0, 1, 5);
      assertThat(LogQueue.droppedLines() - droppedBefore).isEqualTo(3);
      assertThat(log.messages()).singleElement().asString().startsWith("Dropped 3 log lines");
    }
  }
}
