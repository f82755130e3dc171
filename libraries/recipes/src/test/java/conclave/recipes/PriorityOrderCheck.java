package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.simulator.ClientMachine;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Checks the order of a {@link PriorityQueue}, in addition to the checks of {@link QueueWorkload}:
 * a consumer must not repeatedly skip an item that is more urgent than the taken one and older than
 * the consumer.
 */
final class PriorityOrderCheck {
  /** The recipe under test: offers an item. */
  interface Offer {
    CompletableFuture<Void> offer(PriorityQueue queue, byte[] item, int priority);
  }

  private final Offer offer;
  private final Map<String, Long> acknowledged = new HashMap<>();
  private final Set<String> taken = new HashSet<>();

  /** The time at which each item was first skipped for a less urgent one. */
  private final Map<String, Long> skipped = new HashMap<>();

  private long now;

  PriorityOrderCheck(Offer offer) {
    this.offer = offer;
  }

  private static int priority(String item) {
    return Math.floorMod(item.hashCode(), 5) - 2;
  }

  QueueWorkload.Ends open(ConclaveClient client) {
    PriorityQueue queue = new PriorityQueue(client, QueueWorkload.PATH);
    long began = ++now;
    return new QueueWorkload.Ends() {
      @Override
      public CompletableFuture<Void> offer(byte[] bytes) {
        String item = new String(bytes, UTF_8);
        return offer
            .offer(queue, bytes, priority(item))
            .thenAccept(done -> acknowledged.put(item, ++now));
      }

      @Override
      public CompletableFuture<QueueWorkload.Taken> take(ClientMachine machine) {
        long asked = ++now;
        return queue
            .take()
            .thenApply(item -> {
              took(machine, new String(item, UTF_8), began, asked);
              return new QueueWorkload.Taken(item, true);
            });
      }
    };
  }

  private void took(ClientMachine machine, String item, long began, long asked) {
    taken.add(item);
    Long left = skipped.get(item);
    if (left != null && left < asked) {
      machine.fail("the most urgent item is taken first", item + " was skipped");
    }
    long at = ++now;
    acknowledged.forEach((other, since) -> {
      if (since < began && priority(other) < priority(item) && !taken.contains(other)) {
        skipped.putIfAbsent(other, at);
      }
    });
  }
}
