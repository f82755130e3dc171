package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import conclave.recipes.TwoPhaseCommit;
import example.support.Child;
import example.support.Demo;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** A bank and a stock both commit an order, or neither does. */
public final class TwoPhaseOrder {
  static void propose(ConclaveClient client, String order) {
    System.out.println("the coordinator proposes " + order);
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
        part.stop(Duration.ofSeconds(10)).join();
      }
    }

    @Override
    public CompletionStage<Boolean> prepare(String id, byte[] order) {
      // A real participant writes the prepared order to its disk before it votes yes.
      boolean isPossible = name.equals("bank") || !new String(order, UTF_8).contains("unicorn");
      return print(isPossible ? "votes for" : "votes against", order).thenApply(done -> isPossible);
    }

    @Override
    public CompletionStage<?> commit(String id, byte[] order) {
      return print("commits", order);
    }

    @Override
    public CompletionStage<?> abort(String id, byte[] order) {
      return print("aborts", order);
    }

    private static CompletionStage<?> print(String action, byte[] order) {
      System.out.println(action + " " + new String(order, UTF_8));
      return completedFuture(null);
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
