package example;

import conclave.client.ConclaveClient;
import conclave.recipes.AtomicValue;
import conclave.recipes.Counter;
import conclave.recipes.UniqueIds;
import example.support.Demo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Two clients share a counter, a value and a source of ids, and neither loses a change. */
public final class SharedValues {
  static void count(ConclaveClient alice, ConclaveClient bob) {
    Counter alices = new Counter(alice, "/visits");
    Counter bobs = new Counter(bob, "/visits");
    List<CompletableFuture<Long>> changes = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      changes.add(alices.increment());
      changes.add(bobs.increment());
    }
    long highest = changes.stream().mapToLong(CompletableFuture::join).max().orElseThrow();
    System.out.println("both count 100 visits at the same time, which makes " + highest);
  }

  static void changeTheMode(ConclaveClient alice, ConclaveClient bob) {
    AtomicValue<String> alices = AtomicValue.ofString(alice, "/mode", "normal");
    AtomicValue.Versioned<String> seen = alices.get().join();
    AtomicValue.ofString(bob, "/mode", "normal").set("read-only").join();
    if (alices.compareAndSet(seen, "fast").join().isEmpty()) {
      System.out.println("alice's change is refused, because bob was faster");
    }
    String mode = alices.update(current -> current + " until noon").join().value();
    System.out.println("alice updates the current mode: " + mode);
  }

  static void drawIds(ConclaveClient alice, ConclaveClient bob) throws InterruptedException {
    UniqueIds alices = new UniqueIds(alice, "/ids/orders", 1_000);
    UniqueIds bobs = new UniqueIds(bob, "/ids/orders", 1_000);
    System.out.println("alice's ids: " + alices.nextBlocking() + ", " + alices.nextBlocking());
    System.out.println("bob's ids: " + bobs.nextBlocking() + ", " + bobs.nextBlocking());
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      ConclaveClient alice = demo.client();
      ConclaveClient bob = demo.client();
      count(alice, bob);
      changeTheMode(alice, bob);
      drawIds(alice, bob);
    }
  }
}
