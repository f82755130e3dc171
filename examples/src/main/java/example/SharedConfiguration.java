package example;

import conclave.client.ConclaveClient;
import conclave.recipes.Configuration;
import conclave.recipes.Setting;
import example.support.Child;
import example.support.Demo;

/** An operator publishes a setting, and every host that has subscribed to it gets each change. */
public final class SharedConfiguration {
  static final class Host {
    static final Setting<Integer> THREADS =
        Setting.ofInt("threads", 8).where(n -> n > 0, "greater than 0");

    public static void main(String[] arguments) throws Exception {
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        Configuration config = new Configuration(client, "/config/shop", arguments[1]);
        config.onChange(THREADS, n -> System.out.println("runs with " + n + " threads"));
        Child.awaitStop();
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      Child first = demo.start("host-1", Host.class).await("8 threads");
      Configuration config = new Configuration(demo.client(), "/config/shop", "alice");
      System.out.println("alice sets 16 threads");
      Configuration.Revision good = config.set(Host.THREADS, 16).join();
      first.await("16 threads");

      // A host that starts later gets the current value.
      Child second = demo.start("host-2", Host.class).await("16 threads");
      System.out.println("alice sets 5000 threads");
      config.set(Host.THREADS, 5000).join();
      first.await("5000 threads");
      second.await("5000 threads");

      System.out.println("alice rolls back");
      config.rollBack(Host.THREADS, good.number()).join();
      first.await("16 threads");
      second.await("16 threads");
      for (Configuration.Revision revision : config.history(Host.THREADS).join()) {
        System.out.println("history: " + revision.author() + " set " + revision.text());
      }
    }
  }
}
