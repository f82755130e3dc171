package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.BlockingClient;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.protocol.CreateMode;
import conclave.recipes.Held;
import conclave.recipes.Lock;

public final class Visits {
  public static void main(String[] arguments) throws InterruptedException {
    try (ConclaveClient client = ConclaveClient.builder(arguments[0]).connectBlocking();
        Held lock = new Lock(client, "/locks/visits").lock()) {
      BlockingClient znodes = client.blocking();
      if (znodes.exists("/visits").isEmpty()) {
        znodes.create("/visits", "0".getBytes(UTF_8), CreateMode.PERSISTENT);
      }
      Node node = znodes.getData("/visits");
      String visits = Integer.toString(Integer.parseInt(new String(node.data(), UTF_8)) + 1);
      znodes.setData("/visits", visits.getBytes(UTF_8), node.stat().version());
      System.out.println("visit " + visits + " with the fencing token " + lock.token());
    }
  }
}
