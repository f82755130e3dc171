package conclave.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Provides ports for servers that must know them before they listen. They are below the range for
 * outgoing connections, any of which could otherwise take the port first. Concurrent test JVMs use
 * separate ranges, and a JVM uses all its ports before it repeats one.
 */
public final class FreePorts {
  private static final int FIRST = 5_000;
  private static final int COUNT = 3_500;
  private static final int FORK =
      Integer.parseInt(System.getProperty("conclave.test.jvm", "jvm1").substring(3)) % 2;
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

  private FreePorts() {}

  public static int next() {
    for (int attempt = 0; attempt < COUNT; attempt++) {
      int port = FIRST + FORK * COUNT + Math.floorMod(NEXT.getAndIncrement(), COUNT);
      try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return probe.getLocalPort();
      } catch (IOException e) {
        // The port is in use; try the next one.
      }
    }
    throw new IllegalStateException("no free port");
  }
}
