package example;

import conclave.client.ConclaveClient;
import conclave.recipes.Held;
import conclave.recipes.Lock;
import example.support.Child;
import example.support.Demo;
import example.support.Table;

/** A lock's holder pauses and loses the lock. Its fencing token keeps it from doing damage. */
public final class FencedLock {
  static final class Biller {
    public static void main(String[] arguments) throws Exception {
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        System.out.println("asks for the lock");
        try (Held held = new Lock(client, "/locks/billing").lock()) {
          System.out.println("holds the lock, with the token " + held.token());
          held.lost().thenAccept(why -> System.out.println("has lost the lock: " + why));
          Child.awaitStop(); // stands for long work
          // A check of isHeld() isn't enough, because a pause can begin right after it.
          // The database refuses tokens below the greatest that it has seen.
          boolean isStored = Table.named("invoices").insert(held.token(), "by " + arguments[1]);
          System.out.println("its write is " + (isStored ? "accepted" : "refused"));
        }
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      Child first = demo.start("host-1", Biller.class).await("holds the lock");
      Child second = demo.start("host-2", Biller.class).await("asks for the lock");

      first.signal("STOP");
      second.await("holds the lock").stop(); // when host-1's session has expired
      first.signal("CONT");
      first.stop();
    }
  }
}
