package example;

import conclave.client.ConclaveClient;
import conclave.recipes.Held;
import conclave.recipes.Lock;

/** Does something under a lock. */
public final class Report {
  public static void main(String[] arguments) throws InterruptedException {
    try (ConclaveClient client = ConclaveClient.builder(arguments[0]).connectBlocking();
        Held lock = new Lock(client, "/locks/report").lock()) {
      System.out.println("the lock is held: " + lock.isHeld());
    }
  }
}
