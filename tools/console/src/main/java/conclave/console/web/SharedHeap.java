package conclave.console.web;

import conclave.http.HttpLimits;
import java.util.function.LongSupplier;

/** The part of a server's heap that its console may use. */
public record SharedHeap(HttpLimits.Memory memory, LongSupplier limitBytes) {
  /** For a console in a process of its own. */
  public static final SharedHeap UNLIMITED =
      new SharedHeap(HttpLimits.Memory.UNLIMITED, () -> Long.MAX_VALUE);
}
