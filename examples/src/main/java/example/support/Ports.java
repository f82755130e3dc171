package example.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Finds free ports for programs that can't choose their own. */
public final class Ports {
  private Ports() {}

  /** Returns different ports of 127.0.0.1 that are free at this moment. */
  public static List<Integer> free(int count) throws IOException {
    List<Integer> ports = new ArrayList<>();
    if (count > 0) {
      try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
        ports.add(socket.getLocalPort());
        ports.addAll(free(count - 1));
      }
    }
    return ports;
  }
}
