package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Work that ends when the test says so. */
final class WorkLog implements WorkRecipe.Work {
  record Begun(String item, CompletableFuture<Void> work) {
    void finish() {
      work.complete(null);
    }
  }

  private final BlockingQueue<Begun> begun = new LinkedBlockingQueue<>();
  private final CompletableFuture<Void> all = new CompletableFuture<>();

  @Override
  public CompletableFuture<Void> apply(String item) {
    CompletableFuture<Void> work = new CompletableFuture<>();
    all.thenRun(() -> work.complete(null));
    begun.add(new Begun(item, work));
    return work;
  }

  /** Finishes all work, also that which begins later. */
  void finishAll() {
    all.complete(null);
  }

  Begun next() throws InterruptedException {
    Begun next = begun.poll(RecipeTest.WAIT_SECONDS, TimeUnit.SECONDS);
    assertThat(next).as("the next item").isNotNull();
    return next;
  }

  /** Finishes all work until the work on this item has begun, and returns that. */
  Begun skipTo(String item) throws InterruptedException {
    while (true) {
      Begun next = next();
      if (next.item().equals(item) || next.item().startsWith("term ")) {
        return next;
      }
      next.finish();
    }
  }

  /** The items that {@link #next} hasn't returned. */
  List<String> unread() {
    return begun.stream().map(Begun::item).toList();
  }
}
