package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.recipes.GatheringQueue.Start;
import conclave.simulator.ClientMachine;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Processes that join one gathering queue after the other. All members of a queue receive the same
 * list, which has the required size and only processes that have joined.
 */
final class GatheringQueueWorkload extends SimulatedWorkload {
  static final int SIZE = 3;
  private static final String PATH = "/games/game-";
  private static final int REQUIRED_AFTER_FAULTS = 2;

  /** The recipe under test. */
  interface Recipe {
    CompletableFuture<Start> join(ConclaveClient client, String path, byte[] data);
  }

  private final Recipe recipe;
  private final int[] next;
  private final Set<String> joined = new HashSet<>();
  private final Map<Integer, List<String>> started = new HashMap<>();

  GatheringQueueWorkload(int machines, int members, Recipe recipe) {
    super(machines, members);
    this.recipe = recipe;
    this.next = new int[machines];
  }

  @Override
  void work(ClientMachine machine, ConclaveClient client) {
    if (client.isEnded()) {
      return;
    }
    int game = next[machine.number()];
    String name = machine.number() + "-" + machine.process() + "-" + game;
    joined.add(name);
    recipe
        .join(client, PATH + game, name.getBytes(UTF_8))
        .whenComplete((start, failure) ->
            guarded(
                machine,
                () -> {
                  if (start != null) {
                    judge(machine, game, name, start);
                    next[machine.number()]++;
                    later(machine, 600, () -> work(machine, client));
                  } else if (!client.isEnded()) {
                    failed(machine, "joins don't fail", failure);
                  }
                }));
  }

  private void judge(ClientMachine machine, int game, String name, Start start) {
    List<String> members =
        start.members().stream().map(member -> new String(member, UTF_8)).toList();
    machine.log(() -> "game " + game + " begins with " + members + " at " + start.position());
    List<String> before = started.putIfAbsent(game, members);
    if (before != null && !before.equals(members)) {
      machine.fail(
          "all members receive the same list", "game=" + game + " " + members + " and " + before);
    }
    if (members.size() != SIZE || new HashSet<>(members).size() != SIZE) {
      machine.fail("the list has the required size", "game=" + game + " " + members);
    }
    if (!joined.containsAll(members)) {
      machine.fail("all listed members have joined", "game=" + game + " " + members);
    }
    if (members.indexOf(name) != start.position()) {
      machine.fail(
          "every member receives its own position",
          "game=" + game + " " + members + " " + name + " at " + start.position());
    }
    if (isHealed()) {
      user(machine).doneAfterFaults++;
    }
  }

  @Override
  public String missing() {
    boolean all = users.stream().allMatch(user -> user.doneAfterFaults >= REQUIRED_AFTER_FAULTS);
    return all ? "" : "a process still waits for a start";
  }

  @Override
  public String toString() {
    return "started=" + started.size();
  }
}
