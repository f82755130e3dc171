package example.support;

import conclave.client.ConclaveClient;
import conclave.recipes.PartitionGroup;
import conclave.recipes.ServiceDiscovery;
import conclave.recipes.ServiceInstance;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Stands for a message broker. It keeps two partitions in memory, and registers as a service. */
public final class Broker {
  public static final int PARTITIONS = 2;

  public static void main(String[] arguments) throws IOException {
    List<Deque<String>> partitions = List.of(new ArrayDeque<>(), new ArrayDeque<>());
    try (ConclaveClient client = Demo.connect(arguments[0]);
        ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      // As in early versions of Kafka, each broker adds its partitions to those of the group.
      new PartitionGroup(client, "/consumers/billing")
          .declareTopic(arguments[1], PARTITIONS)
          .join();
      ServiceInstance me = ServiceInstance.of("brokers", "127.0.0.1", server.getLocalPort());
      new ServiceDiscovery(client, "/services").register(me.withId(arguments[1])).join();
      System.out.println("has " + PARTITIONS + " partitions");
      while (!server.isClosed()) {
        try (Socket caller = server.accept()) {
          serve(caller, partitions);
        } catch (IOException e) {
          // The caller has died.
        }
      }
    }
  }

  private static void serve(Socket caller, List<Deque<String>> partitions) throws IOException {
    DataInputStream in = new DataInputStream(caller.getInputStream());
    Deque<String> partition = partitions.get(in.readInt());
    String message = in.readUTF();
    if (!message.isEmpty()) {
      partition.add(message);
    }
    String answer = message.isEmpty() && !partition.isEmpty() ? partition.remove() : "";
    new DataOutputStream(caller.getOutputStream()).writeUTF(answer);
  }

  /** Appends a message to a partition. Returns false if the broker doesn't answer. */
  public static boolean append(ServiceInstance broker, int partition, String message) {
    return call(broker, partition, message).isPresent();
  }

  /** Removes a partition's oldest message. Empty if there is none, or the broker doesn't answer. */
  public static Optional<String> poll(ServiceInstance broker, int partition) {
    return call(broker, partition, "").filter(message -> !message.isEmpty());
  }

  private static Optional<String> call(ServiceInstance broker, int partition, String message) {
    try (Socket socket = new Socket(broker.address(), broker.port())) {
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(partition);
      out.writeUTF(message);
      return Optional.of(new DataInputStream(socket.getInputStream()).readUTF());
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
