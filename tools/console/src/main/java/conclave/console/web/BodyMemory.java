package conclave.console.web;

import conclave.http.HttpLimits;
import java.util.concurrent.Semaphore;

/** Counts the bytes of the bodies of all requests, or of all answers. Thread-safe. */
public final class BodyMemory implements HttpLimits.Memory {
  private final Semaphore free = new Semaphore(Limits.ALL_BODIES_BYTES);

  private final HttpLimits.Memory heap;

  public BodyMemory(SharedHeap heap) {
    this.heap = heap.memory();
  }

  @Override
  public boolean take(long bytes) {
    if (!free.tryAcquire(Math.toIntExact(bytes))) {
      return false;
    }
    boolean fits = heap.take(bytes);
    if (!fits) {
      free.release(Math.toIntExact(bytes));
    }
    return fits;
  }

  @Override
  public void release(long bytes) {
    heap.release(bytes);
    free.release(Math.toIntExact(bytes));
  }
}
