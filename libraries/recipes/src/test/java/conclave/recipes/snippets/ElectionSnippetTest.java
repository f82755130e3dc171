package conclave.recipes.snippets;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.recipes.Held;
import conclave.recipes.LeaderLatch;
import conclave.recipes.LeaderSelector;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ElectionSnippetTest extends SnippetTest {
  @Test
  void latchLeadsUntilItIsClosed() throws Exception {
    // tag::leader-latch
    LeaderLatch.observe(
        client, "/elections/scheduler", leader -> System.out.println("leader: " + leader));
    try (LeaderLatch latch = new LeaderLatch(client, "/elections/scheduler", "host-1")) {
      latch.start();
      Held term = latch.awaitLeadership();
      System.out.println("leading, term " + term.token());
      term.lost().thenAccept(why -> System.out.println("stop: " + why));
    } // resigns
    // end::leader-latch
    assertThat(client.blocking().getChildren("/elections/scheduler")).isEmpty();
  }

  @Test
  void selectorRunsItsWorkAsLeader() throws Exception {
    CompletableFuture<Long> worked = new CompletableFuture<>();
    // tag::leader-selector
    LeaderSelector selector =
        new LeaderSelector(
            client,
            "/elections/cleaner",
            "host-1",
            LeaderSelector.onThread(term -> worked.complete(term.token())));
    selector.start(); // does its work each time it is elected
    // end::leader-selector
    assertThat(soon(worked)).isPositive();
    soon(selector.resign());
  }
}
