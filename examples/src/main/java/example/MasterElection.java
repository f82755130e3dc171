package example;

import conclave.client.ConclaveClient;
import conclave.recipes.Held;
import conclave.recipes.LeaderLatch;
import conclave.recipes.LeaderListener;
import conclave.recipes.Loss;
import example.support.Child;
import example.support.Demo;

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
        Child.awaitStop();
        System.out.println("resigns");
      }
    }

    @Override
    public void elected(Held term) {
      // Start the master's work here. Pause it while term.isHeld() is false.
      System.out.println("is the master, with the token " + term.token());
    }

    @Override
    public void deposed(Held term, Loss why) {
      System.out.println("stops the master's work: " + why);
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
