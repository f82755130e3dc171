package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import conclave.recipes.TwoPhaseCommit;
import example.support.Child;
import example.support.Demo;
import example.support.Table;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A bank and a stock both commit an order, or neither does. */
public final class TwoPhaseOrder {
  static void propose(ConclaveClient client, String order) {
    System.out.println("the coordinator proposes " + order);
    // An exception isn't an abort: the participants then decide, and may commit.
    TwoPhaseCommit.Decision decision =
        new TwoPhaseCommit(client, "/orders")
            .propose(order.getBytes(UTF_8), Set.of("bank", "stock"), Duration.ofSeconds(5))
            .join();
    String outcome = decision.isCommitted() ? "committed" : "aborted, " + decision.reason();
    System.out.println("the decision on " + order + ": " + outcome);
  }

  record Site(String name) implements TwoPhaseCommit.Participant {
    public static void main(String[] arguments) throws Exception {
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        Site site = new Site(arguments[1]);
        Registration part = new TwoPhaseCommit(client, "/orders").participate(site.name(), site);
        System.out.println("takes part");
        Child.awaitStop();
        if (!part.stop(Duration.ofSeconds(10)).join()) {
          System.out.println("leaves undecided orders to its next start");
        }
      }
    }

    @Override
    public CompletionStage<Boolean> prepare(String id, byte[] order) {
      boolean isPossible = name.equals("bank") || !new String(order, UTF_8).contains("unicorn");
      // The vote is stored before it is sent, so that it survives a restart.
      return store(id, isPossible ? "votes for" : "votes against", order)
          .thenApply(done -> isPossible);
    }

    @Override
    public CompletionStage<?> commit(String id, byte[] order) {
      return store(id, "commits", order);
    }

    @Override
    public CompletionStage<?> abort(String id, byte[] order) {
      return store(id, "aborts", order);
    }

    /** Each step can be called again, so the id and the step are the row's unique key. */
    private CompletionStage<?> store(String id, String step, byte[] order) {
      String text = new String(order, UTF_8);
      return CompletableFuture.runAsync( // the client's thread must not block
          () -> {
            if (Table.named(name).insertIfAbsent(id + " " + step, text)) {
              System.out.println(step + " " + text);
            }
          });
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      Child bank = demo.start("bank", Site.class);
      Child stock = demo.start("stock", Site.class);
      bank.await("takes part");
      stock.await("takes part");
      ConclaveClient client = demo.client();

      propose(client, "3 apples");
      bank.await("commits 3 apples");
      stock.await("commits 3 apples");

      propose(client, "1 unicorn");
      stock.await("aborts 1 unicorn");

      stock.kill();
      propose(client, "2 pears");
      bank.await("aborts 2 pears").stop();
    }
  }
}
