package example;

import conclave.client.ConclaveClient;
import conclave.recipes.Barrier;
import conclave.recipes.DoubleBarrier;
import example.support.Child;
import example.support.Demo;
import java.time.Duration;

/**
 * Two workers wait until maintenance has ended. Then they begin a step together, and end it
 * together.
 */
public final class Barriers {
  static final class Worker {
    public static void main(String[] arguments) throws Exception {
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        awaitMaintenance(client);
        doStep(client, arguments[1].equals("fast") ? 100 : 1_000);
      }
    }

    static void awaitMaintenance(ConclaveClient client) throws InterruptedException {
      System.out.println("waits for the end of maintenance");
      new Barrier(client, "/barriers/maintenance").pass(); // returns at once if it isn't raised
    }

    static void doStep(ConclaveClient client, long workMs) throws InterruptedException {
      DoubleBarrier step = new DoubleBarrier(client, "/barriers/step-1", 2);
      System.out.println("waits for the other worker");
      if (!step.enter(Duration.ofMinutes(2)).join()) {
        throw new IllegalStateException("the other worker hasn't arrived");
      }
      System.out.println("begins the step");
      Thread.sleep(workMs); // stands for the work
      System.out.println("has done its part");
      step.awaitLeft(); // a dead worker also counts as having left, so check the results
      System.out.println("ends the step");
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      Barrier maintenance = new Barrier(demo.client(), "/barriers/maintenance");
      maintenance.raise().join();
      Child fast = demo.start("fast", Worker.class).await("waits for the end of maintenance");
      System.out.println("maintenance has ended");
      maintenance.remove().join();

      fast.await("waits for the other worker");
      demo.start("slow", Worker.class).await("ends the step");
      fast.await("ends the step");
    }
  }
}
