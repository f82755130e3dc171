package example;

import conclave.client.ConclaveClient;
import conclave.recipes.Counter;
import conclave.recipes.Held;
import conclave.recipes.Lock;
import example.support.Child;
import example.support.Demo;
import example.support.Servers;
import example.support.Table;
import java.time.Duration;
import java.util.List;

/** The server of a lock's holder dies. The holder moves to another server, and keeps the lock. */
public final class ServerFailure {
  static final class Biller {
    public static void main(String[] arguments) throws Exception {
      // The client needs all servers' addresses, and a session that outlasts an election.
      try (ConclaveClient client =
          ConclaveClient.builder(arguments[0])
              .sessionTimeout(Duration.ofSeconds(30))
              .connectBlocking()) {
        client.onSession(event -> System.out.println("its session is " + event.state()));
        System.out.println("asks for the lock");
        try (Held held = new Lock(client, "/locks/billing").lock()) {
          System.out.println("holds the lock, with the token " + held.token());
          Counter numbers = new Counter(client, "/invoice-number");
          while (!Child.awaitStop(Duration.ofMillis(700)) && !held.lost().isDone()) {
            if (held.isHeld()) { // false while the session is suspended, so the work pauses
              bill(numbers, held.token());
            }
          }
          System.out.println(held.lost().isDone() ? "has lost the lock" : "releases the lock");
        }
      }
    }

    private static void bill(Counter numbers, long token) {
      // A plain write has an unknown outcome if its server dies. The recipe finds that outcome.
      String invoice = "invoice " + numbers.increment().join();
      boolean isStored = Table.named("invoices").insert(token, invoice);
      System.out.println((isStored ? "writes " : "is refused, and drops ") + invoice);
    }
  }

  public static void main(String[] arguments) throws Exception {
    Demo.refuseServers(arguments, "kills a server");
    try (Demo demo = new Demo()) {
      Servers servers = new Servers(demo);
      Child first = demo.start("host-1", List.of(), Biller.class, servers.connectString());
      first.await("writes");
      Child itsServer = servers.withAClient();
      Child second = demo.start("host-2", List.of(), Biller.class, servers.connectString());
      second.await("asks for the lock");

      itsServer.kill();
      first.await("SUSPENDED").await("CONNECTED").await("writes").await("writes").stop();
      second.await("writes").stop();
    }
  }
}
