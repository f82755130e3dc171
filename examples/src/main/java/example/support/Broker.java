package example.support;

import conclave.client.ConclaveClient;
import conclave.recipes.PartitionGroup;
import conclave.recipes.ServiceDiscovery;
import conclave.recipes.ServiceInstance;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stands for a message broker, and registers as a service. Each of its two partitions is a log in
 * memory, without a replica. Reading removes nothing, so consumers must store their offsets.
 */
public final class Broker {
  public static final int PARTITIONS = 2;

  private static final int TIMEOUT_MS = 30_000;

  /** In place of an offset, marks a request to append. */
  private static final long APPEND = -1;

  public static void main(String[] arguments) throws IOException {
    List<List<String>> partitions = List.of(new ArrayList<>(), new ArrayList<>());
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
          caller.setSoTimeout(TIMEOUT_MS);
          serve(caller, partitions);
        } catch (IOException e) {
          // The caller has died.
        }
      }
    }
  }

  private static void serve(Socket caller, List<List<String>> partitions) throws IOException {
    DataInputStream in = new DataInputStream(caller.getInputStream());
    List<String> log = partitions.get(in.readInt());
    long offset = in.readLong();
    String message = in.readUTF();
    if (offset == APPEND) {
      log.add(message);
    }
    String answer = offset >= 0 && offset < log.size() ? log.get((int) offset) : "";
    new DataOutputStream(caller.getOutputStream()).writeUTF(answer);
  }

  /**
   * Appends a message to a partition.
   *
   * @throws ConnectException if nothing was sent
   * @throws IOException if the broker may have appended the message
   */
  public static void append(ServiceInstance broker, int partition, String message)
      throws IOException {
    call(broker, partition, APPEND, message);
  }

  /** Returns the message at an offset, which counts from 0. Empty at the end of the partition. */
  public static Optional<String> fetch(ServiceInstance broker, int partition, long offset)
      throws IOException {
    return Optional.of(call(broker, partition, offset, "")).filter(message -> !message.isEmpty());
  }

  private static String call(ServiceInstance broker, int partition, long offset, String message)
      throws IOException {
    try (Socket socket = new Socket(broker.address(), broker.port())) {
      socket.setSoTimeout(TIMEOUT_MS);
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(partition);
      out.writeLong(offset);
      out.writeUTF(message);
      return new DataInputStream(socket.getInputStream()).readUTF();
    }
  }
}
