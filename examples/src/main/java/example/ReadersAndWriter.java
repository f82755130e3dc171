package example;

import conclave.client.ConclaveClient;
import conclave.recipes.Held;
import conclave.recipes.ReadWriteLock;
import example.support.Child;
import example.support.Demo;
import example.support.Table;
import java.util.List;

/** Two readers share a lock. A writer waits for both, although one of them dies. */
public final class ReadersAndWriter {
  static final class Host {
    public static void main(String[] arguments) throws Exception {
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        ReadWriteLock catalogue = new ReadWriteLock(client, "/locks/catalogue");
        boolean isWriter = arguments[1].equals("writer");
        System.out.println("asks for the lock");
        try (Held held = (isWriter ? catalogue.write() : catalogue.read()).lock()) {
          System.out.println("holds the lock, with the token " + held.token());
          Child.awaitStop(); // stands for long work
          Table products = Table.named("products");
          if (isWriter) {
            boolean isStored = products.insert(held.token(), "apples");
            System.out.println("its write is " + (isStored ? "accepted" : "refused"));
          } else {
            List<String> rows = products.rows();
            // Checked after the read: without the lock, a writer may have been active meanwhile.
            System.out.println(held.isHeld() ? "has read " + rows : "discards what it has read");
          }
          System.out.println("releases the lock");
        }
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      Child first = demo.start("reader-1", Host.class).await("holds the lock");
      Child second = demo.start("reader-2", Host.class).await("holds the lock");
      Child writer = demo.start("writer", Host.class).await("asks for the lock");

      first.stop();
      second.kill();
      writer.await("holds the lock").stop(); // when reader-2's session has expired
    }
  }
}
