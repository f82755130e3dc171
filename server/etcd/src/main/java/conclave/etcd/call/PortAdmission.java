package conclave.etcd.call;

import conclave.etcd.host.EtcdHost;
import conclave.replica.admission.CallAdmission;
import conclave.state.ClientQuotas;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Gives each event loop of the port its {@link CallAdmission}. Thread-safe. */
public final class PortAdmission {
  /** Twice what the replica executes at once, so that it never waits for the network. */
  private static final long MAX_UPLOAD_BYTES = 8 << 20;

  private final Map<EventExecutor, CallAdmission> byLoop = new HashMap<>();
  private final long uploadBytes;

  private record Loop(EventExecutor eventLoop, EtcdHost host) implements CallAdmission.Loop {
    @Override
    public long nowNanos() {
      return System.nanoTime();
    }

    @Override
    public ClientQuotas quotas() {
      return host.quotas().get();
    }

    @Override
    public void runAfter(long delayMs, Runnable task) {
      eventLoop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
    }
  }

  /**
   * @param maxBytes the port's memory, of which large requests in progress get an eighth
   */
  PortAdmission(Iterable<EventExecutor> eventLoops, EtcdHost host, long maxBytes) {
    List<EventExecutor> loops = new ArrayList<>();
    eventLoops.forEach(loops::add);
    this.uploadBytes =
        Math.min(MAX_UPLOAD_BYTES, Math.min(host.maxRequestBytes(), maxBytes / 8) / loops.size());
    for (EventExecutor loop : loops) {
      byLoop.put(loop, new CallAdmission(host.admission(), uploadBytes, new Loop(loop, host)));
    }
  }

  CallAdmission of(EventExecutor eventLoop) {
    return Objects.requireNonNull(byLoop.get(eventLoop), "not an event loop of the port");
  }

  /** The length of the changes in flight beyond which a connection can send nothing more. */
  public long connectionBytes() {
    return uploadBytes;
  }
}
