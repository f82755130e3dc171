package conclave.launch.demo;

import conclave.admin.activity.Activity;
import conclave.admin.activity.ActivityClient;
import conclave.admin.activity.HotPath;
import conclave.admin.activity.TimeRange;
import conclave.admin.connection.Target;
import conclave.admin.text.Quota;
import conclave.client.BlockingClient;
import conclave.client.ConclaveClient;
import conclave.protocol.CreateMode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * What a noisy client has achieved. It overwrites one znode as fast as the servers permit.
 *
 * @param waits of its own writes
 */
public record Flood(long writesPerSecond, Waits waits) {
  /** The noisy client's name. */
  public static final String SENDER = "importer";

  private static final String TENANT = "/import";
  private static final String PATH = TENANT + "/prices";
  private static final int IN_FLIGHT = 5_000;

  /** Bounds the logs, which an undo reads, on a fast machine. */
  private static final int MOST_WRITES = 200_000;

  private static final int VALUE_BYTES = 100;
  private static final int ANSWER_MS = 10_000;

  /** Floods the ensemble for a time, and waits for all answers. */
  public static Flood send(Target ensemble, Duration time) {
    try (ConclaveClient setup = ensemble.connect().join()) {
      makeTenant(setup.blocking());
    }
    try (ConclaveClient client = Shop.named(ensemble, SENDER).connect().join()) {
      client.blocking().sync(PATH);
      Deque<CompletableFuture<Long>> inFlight = new ArrayDeque<>();
      LongStream.Builder waits = LongStream.builder();
      long writes = 0;
      long beganNanos = System.nanoTime();
      for (; writes < MOST_WRITES && System.nanoTime() - beganNanos < time.toNanos(); writes++) {
        long sentNanos = System.nanoTime();
        inFlight.add(
            client
                .throwing()
                .setData(PATH, new byte[VALUE_BYTES])
                .thenApply(stat -> System.nanoTime() - sentNanos));
        if (inFlight.size() == IN_FLIGHT) {
          waits.add(inFlight.remove().join());
        }
      }
      inFlight.forEach(write -> waits.add(write.join()));
      double seconds = (System.nanoTime() - beganNanos) / 1e9;
      return new Flood(Math.round(writes / seconds), Waits.of(waits.build()));
    }
  }

  /**
   * Clients with the same address are one tenant, unless a client quota sets them apart. This one
   * limits no rate, so only the servers' turns protect the application.
   */
  private static void makeTenant(BlockingClient client) {
    client.ensurePath(PATH);
    if (client.exists(Quota.limitsOf(TENANT)).isEmpty()) {
      byte[] limits = new Quota(-1, -1, -1, -1, Map.of("watches", 1_000L)).toBytes();
      client.createWithParents(Quota.limitsOf(TENANT), limits, CreateMode.PERSISTENT);
    }
  }

  /** Returns the flooded path as {@code conclave top hot} lists it. */
  public static Optional<HotPath> inTop(Target ensemble) {
    long nowMs = System.currentTimeMillis();
    ActivityClient members = new ActivityClient(ensemble, ensemble.listed(), ANSWER_MS);
    return Activity.of(members.lists(TimeRange.present(nowMs)), nowMs).hotPaths().stream()
        .filter(hot -> hot.path().equals(PATH))
        .findFirst();
  }
}
