package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules for deleted znodes and for refusals, tried on each znode of each recipe. */
@Tag("full")
class EachZnodeTest extends RecipeTest {
  /** Their rounds expect growing numbers, which begin again without these znodes. */
  private static final Set<String> NUMBERING =
      Set.of("Counter /x", "UniqueIds /x", "PublishSubscribe /x", "PublishSubscribe /x/messages");

  private interface Trial {
    /** Brings a recipe below {@code root} into a state, disturbs it, and checks the result. */
    void run(String root, Disturbance disturbance) throws Exception;
  }

  private interface Disturbance {
    /**
     * Returns the chosen znode; null if it doesn't exist this time, or if the trial only serves to
     * list the znodes.
     */
    String choose() throws Exception;
  }

  @ParameterizedTest
  @EnumSource
  void workContinuesAfterADeletion(WorkRecipe recipe) throws Exception {
    forEachZnode((root, disturbance) -> {
      WorkLog log = new WorkLog();
      ConclaveClient client = client();
      Registration running = recipe.start(client, root + "/x", log);
      recipe.add(direct.async(), root + "/x", "one");
      WorkLog.Begun one = log.next();
      String znode = disturbance.choose();
      if (znode != null) {
        soon(direct.async().deleteTree(znode));
        settle(client);
      }
      one.finish();
      recipe.add(direct.async(), root + "/x", "two");
      finishAndStop(log, running);
      client.close();
    });
  }

  @ParameterizedTest
  @EnumSource
  void workContinuesAfterARefusal(WorkRecipe recipe) throws Exception {
    soon(direct.async().addAuth("digest", "operator:secret".getBytes(UTF_8)));
    forEachZnode((root, disturbance) -> {
      WorkLog log = new WorkLog();
      ConclaveClient client = client();
      Registration running = recipe.start(client, root + "/x", log);
      recipe.add(direct.async(), root + "/x", "one");
      WorkLog.Begun one = log.next();
      String znode = disturbance.choose();
      setAcl(znode, List.of(new Acl(Acl.ALL, new Id("auth", "")), new Acl(Acl.READ, Id.ANYONE)));
      one.finish();
      recipe.add(direct.async(), root + "/x", "two");
      settle(client);
      settle(client);
      setAcl(znode, Acl.OPEN);
      finishAndStop(log, running);
      if (recipe == WorkRecipe.TASK_WORKER) {
        TaskDistribution tasks = new TaskDistribution(client, root + "/x");
        assertThat(soon(tasks.finished()))
            .hasSize(2)
            .allMatch(name -> tasks.task(name).result().join() instanceof TaskResult.Done);
      }
      client.close();
    });
  }

  private void setAcl(String znode, List<Acl> acl) throws Exception {
    if (znode != null) {
      soon(direct.async().setAcl(znode, acl, ConclaveClient.ANY_VERSION));
    }
  }

  private static void finishAndStop(WorkLog log, Registration running) throws Exception {
    WorkLog.Begun two = log.skipTo("two");
    var stopped = running.stop(Duration.ofSeconds(WAIT_SECONDS));
    two.finish();
    log.finishAll();
    assertThat(soon(stopped)).as("stopped in time").isTrue();
  }

  static Stream<String> rounds() {
    return RecipeRulesTest.rounds();
  }

  @ParameterizedTest
  @MethodSource("rounds")
  void roundsContinueAfterADeletion(String name) throws Exception {
    RecipeFamily.Rounds rounds = RecipeFamily.all(RecipeFamily::rounds).get(name);
    forEachZnode((root, disturbance) -> {
      try (ConclaveClient client = client()) {
        RecipeFamily.Rounds.Round round = rounds.opener().open(client, root + "/x");
        round.run();
        round.run();
        String znode = disturbance.choose();
        if (znode != null && !losesItsNumbers(name, znode.substring(root.length()))) {
          soon(direct.async().deleteTree(znode));
          round.run();
        }
      }
    });
  }

  private static boolean losesItsNumbers(String recipe, String znode) {
    return NUMBERING.contains(recipe + " " + znode)
        || recipe.equals("Configuration") && "/x/history/s".startsWith(znode);
  }

  /** Runs the trial once to list the recipe's kinds of znodes, and then once for each kind. */
  private void forEachZnode(Trial trial) throws Exception {
    List<String> kinds = new ArrayList<>();
    trial.run(
        path,
        () -> {
          kinds.addAll(znodesByKind(path).keySet());
          return null;
        });
    assertThat(kinds).isNotEmpty();
    List<String> failures = new ArrayList<>();
    for (String kind : kinds) {
      String root = path + "-" + kinds.indexOf(kind);
      try {
        trial.run(root, () -> znodesByKind(root).get(kind));
      } catch (Exception | AssertionError e) {
        failures.add(kind + ": " + e);
      }
    }
    assertThat(failures).isEmpty();
  }

  /** The znodes below the root, by their paths without numbers and random parts. */
  private Map<String, String> znodesByKind(String root) {
    Map<String, String> found = new TreeMap<>();
    List<String> unvisited = new ArrayList<>(List.of(root));
    while (!unvisited.isEmpty()) {
      String parent = unvisited.remove(0);
      for (String name : children(parent)) {
        String znode = parent + "/" + name;
        found.put(znode.substring(root.length()).replaceAll("[-0-9a-f]{36}|-?\\d+", "N"), znode);
        unvisited.add(znode);
      }
    }
    return found;
  }
}
