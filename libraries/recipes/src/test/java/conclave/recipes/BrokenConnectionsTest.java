package conclave.recipes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * For all recipes: the connection breaks before the server receives a request, or before the client
 * receives the reply.
 */
@Timeout(300)
@Tag("full")
class BrokenConnectionsTest {
  @ParameterizedTest
  @MethodSource("conclave.recipes.RecipeRulesTest#rounds")
  void roundsSurviveACutAtEachRequest(String name) throws Exception {
    cutEverywhere(name, false);
  }

  static void cutEverywhere(String name, boolean loseSession) throws Exception {
    RecipeFamily.Rounds rounds = RecipeFamily.all(RecipeFamily::rounds).get(name);
    try (var server = Cuts.startServer()) {
      Cuts.everywhere(
          server,
          loseSession,
          (client, at) -> {
            rounds.opener().open(client, "/" + at).run();
          });
    }
  }
}
