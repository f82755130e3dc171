package conclave.recipes.snippets;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.recipes.Held;
import conclave.recipes.Lock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The code of docs/start/tour.md: snippets whose names begin with {@code tour}. */
class GettingStartedSnippetTest extends SnippetTest {
  private final List<Long> tokens = new ArrayList<>();

  private void bill(long token) {
    tokens.add(token);
  }

  @Test
  void workRunsWhileTheLockIsHeld() throws Exception {
    String servers = servers();
    // tag::tour-lock
    try (ConclaveClient client = ConclaveClient.connect(servers).join();
        Held held = new Lock(client, "/locks/billing").lock()) {
      held.lost().thenAccept(why -> System.out.println("stop: " + why));
      bill(held.token()); // tokens grow: let your storage refuse smaller ones
    }
    // end::tour-lock
    assertThat(tokens).hasSize(1).allMatch(token -> token > 0);
    assertThat(client.blocking().getChildren("/locks/billing")).isEmpty();
  }
}
