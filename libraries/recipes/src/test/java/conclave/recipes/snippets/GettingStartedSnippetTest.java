package conclave.recipes.snippets;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.recipes.Held;
import conclave.recipes.Lock;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The code of docs/start/tour.md. */
class GettingStartedSnippetTest {
  private final List<Long> tokens = new ArrayList<>();

  private void bill(long token) {
    tokens.add(token);
  }

  private void snippet(String servers) throws InterruptedException {
    try (ConclaveClient client = ConclaveClient.connect(servers).join();
        Held held = new Lock(client, "/locks/billing").lock()) {
      held.lost().thenAccept(why -> System.out.println("stop: " + why));
      bill(held.token()); // tokens grow: let your storage refuse smaller ones
    }
  }

  @Test
  void eachHolderBillsWithAGreaterToken() throws Exception {
    try (TestServer server = TestServer.start()) {
      snippet(server.connectString());
      snippet(server.connectString());
    }
    assertThat(tokens).hasSize(2).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void tourShowsTheSnippet() throws IOException {
    String tour = Files.readString(Path.of("../../docs/start/tour.md"));
    Path source = Path.of("src/test/java/conclave/recipes/snippets/GettingStartedSnippetTest.java");

    assertThat(RecipesPageTest.JAVA.matcher(tour).results().map(block -> block.group(1).indent(4)))
        .singleElement()
        .matches(Files.readString(source)::contains);
  }
}
