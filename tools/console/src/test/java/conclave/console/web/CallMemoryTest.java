package conclave.console.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.http.HttpLimits;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class CallMemoryTest {
  private static final int LIMIT_BYTES = 1_000_000;

  private final Semaphore free = new Semaphore(LIMIT_BYTES);
  private final SharedHeap heap =
      new SharedHeap(
          HttpLimits.Memory.of(
              bytes -> free.tryAcquire((int) bytes), bytes -> free.release((int) bytes)),
          () -> LIMIT_BYTES);

  @Test
  void refusalSaysWhetherARetryCanHelp() {
    new CallMemory(heap).reserve(LIMIT_BYTES);
    assertThatThrownBy(() -> new CallMemory(heap).reserve(LIMIT_BYTES))
        .hasMessageContaining("Try again");
    assertThatThrownBy(() -> new CallMemory(heap).reserve(2 * LIMIT_BYTES))
        .hasMessageContaining("Ask for less");
    free.drainPermits();
    new CallMemory(heap).reserve(10_000);
  }

  @Test
  void partsThatOutliveTheirRequestLeakNothing() {
    CallMemory call = new CallMemory(heap);
    CallMemory part = call.part();
    part.reserve(LIMIT_BYTES / 2);
    call.close();
    assertThat(part.tryReserve(LIMIT_BYTES / 4, LIMIT_BYTES)).isFalse();
    part.close();
    assertThat(free.availablePermits()).isEqualTo(LIMIT_BYTES);
  }
}
