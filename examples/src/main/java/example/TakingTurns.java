package example;

import conclave.client.ConclaveClient;
import conclave.recipes.Held;
import conclave.recipes.LeaderSelector;
import example.support.Child;
import example.support.Demo;
import example.support.Table;
import java.time.Duration;

/** Two hosts take turns at a job that only one may do at a time. */
public final class TakingTurns {
  static final class Cleaner {
    public static void main(String[] arguments) throws Exception {
      LeaderSelector.Work work = LeaderSelector.onThread(Cleaner::clean);
      try (ConclaveClient client = Demo.connect(arguments[0]);
          LeaderSelector selector =
              new LeaderSelector(client, "/elections/cleaner", arguments[1], work)) {
        selector.start(); // does the work each time it is elected
        Child.awaitStop();
        if (!selector.stop(Duration.ofSeconds(10)).join()) { // lets the current turn finish
          System.out.println("may have left its turn unfinished");
        }
      }
    }

    private static void clean(Held term) throws InterruptedException {
      System.out.println("cleans up, with the token " + term.token());
      Thread.sleep(500); // stands for the work, and is interrupted if the term is lost
      // The interrupt can come too late, so the write has the token.
      boolean isStored = Table.named("cleanups").insert(term.token(), "done");
      System.out.println(isStored ? "has finished" : "is refused, because there is a later leader");
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      Child first = demo.start("host-1", Cleaner.class).await("has finished");
      demo.start("host-2", Cleaner.class).await("has finished").await("has finished").stop();
      first.stop();
    }
  }
}
