package example;

import conclave.client.ConclaveClient;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.recipes.NamingService;
import example.support.Demo;

/** A name leads to the primary database. Two operators move it, and only the first succeeds. */
public final class Naming {
  static void moveTheDatabase(ConclaveClient alicesClient, ConclaveClient bobsClient) {
    NamingService alice = new NamingService(alicesClient, "/names");
    NamingService bob = new NamingService(bobsClient, "/names");
    NamingService.Binding seen = alice.bind("db/primary", "db1:5432").join().orThrow();
    System.out.println("alice binds db/primary to " + seen.value());

    bob.rebind(seen, "db2:5432").join().orThrow();
    System.out.println("bob moves it to db2:5432");
    Outcome<NamingService.Binding> moved = alice.rebind(seen, "db3:5432").join();
    if (moved.was(Refusal.BAD_VERSION)) {
      System.out.println("alice can't move it to db3:5432: it has changed since she saw it");
    } else {
      System.out.println("alice moves it to " + moved.orThrow().value());
    }
    System.out.println("alice finds " + alice.lookup("db/primary").join().orElseThrow().value());

    System.out.println("alice gets the name " + alice.uniqueName("worker-", "alice").join());
    System.out.println("bob gets the name " + bob.uniqueName("worker-", "bob").join());
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      moveTheDatabase(demo.client(), demo.client());
    }
  }
}
