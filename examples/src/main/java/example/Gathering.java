package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.recipes.GatheringQueue;
import example.support.Child;
import example.support.Demo;
import java.util.ArrayList;
import java.util.List;

/** A game starts when three players have gathered. A later player isn't in it. */
public final class Gathering {
  static final class Player {
    public static void main(String[] arguments) {
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        GatheringQueue game = new GatheringQueue(client, "/games/17", 3);
        System.out.println("joins");
        GatheringQueue.Start start = game.join(arguments[1].getBytes(UTF_8)).join();
        List<String> all = start.members().stream().map(name -> new String(name, UTF_8)).toList();
        System.out.println((start.position() < 0 ? "is too late for " : "plays in ") + all);
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      List<Child> players = new ArrayList<>();
      for (String name : List.of("alice", "bob", "carol")) {
        players.add(demo.start(name, Player.class).await("joins"));
      }
      for (Child player : players) {
        player.await("plays");
      }
      demo.start("dave", Player.class).await("is too late");
    }
  }
}
