package example;

import conclave.client.ConclaveClient;
import conclave.recipes.Held;
import conclave.recipes.LeaderLatch;
import conclave.recipes.LeaderListener;
import conclave.recipes.Loss;
import example.support.Child;
import example.support.Demo;
import example.support.Table;
import java.time.Duration;
import java.util.Optional;

/** One of two hosts is the master. When it dies or stops, the other takes over. */
public final class MasterElection {
  static final class Candidate implements LeaderListener {
    public static void main(String[] arguments) throws Exception {
      String name = arguments[1];
      try (ConclaveClient client = Demo.connect(arguments[0]);
          LeaderLatch latch = new LeaderLatch(client, "/elections/scheduler", name)) {
        latch.onChange(new Candidate());
        latch.start();
        LeaderLatch.observe(
            client,
            "/elections/scheduler",
            leader -> {
              if (leader.isPresent() && !leader.get().id().equals(name)) {
                System.out.println("follows " + leader.get().id());
              }
            });
        while (!Child.awaitStop(Duration.ofMillis(200))) {
          // The work pauses without a connection. If this process pauses, only the token protects.
          Optional<Held> term = latch.term().filter(Held::isHeld);
          if (term.isPresent() && !Table.named("schedule").insert(term.get().token(), name)) {
            System.out.println("its write is refused, because there is a later master");
          }
        }
        System.out.println("resigns"); // by closing the latch, after the work has ended
      }
    }

    @Override
    public void elected(Held term) {
      System.out.println("is the master, with the token " + term.token());
    }

    @Override
    public void deposed(Held term, Loss why) {
      System.out.println("is no longer the master: " + why);
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      Child first = demo.start("host-1", Candidate.class).await("is the master");
      Child second = demo.start("host-2", Candidate.class).await("follows host-1");

      first.kill();
      second.await("is the master"); // when host-1's session has expired
      first = demo.start("host-1", Candidate.class).await("follows host-2");

      second.stop();
      first.await("is the master"); // at once
    }
  }
}
