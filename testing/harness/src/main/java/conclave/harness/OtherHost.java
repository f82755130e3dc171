package conclave.harness;

import java.io.IOException;

/**
 * A server's host and another host, as two network namespaces that are linked only to each other.
 * Their ports are all free. It needs root.
 */
public final class OtherHost implements AutoCloseable {
  public static final String SERVER_ADDRESS = "10.9.0.1";
  public static final String ADDRESS = "10.9.0.2";

  private final NetworkNamespace server = new NetworkNamespace();
  private final NetworkNamespace other = new NetworkNamespace();

  public OtherHost() throws IOException, InterruptedException {
    server.ip(
        "link add eth0 type veth peer name eth0 netns " + other.pid(),
        "addr add " + SERVER_ADDRESS + "/24 dev eth0",
        "link set eth0 up");
    other.ip("addr add " + ADDRESS + "/24 dev eth0", "link set eth0 up");
  }

  /** Whether this process may create namespaces. */
  public static boolean isAvailable() {
    return "root".equals(System.getProperty("user.name"));
  }

  /** Returns a command that runs on the server's host. */
  public Command onServer(Object... words) {
    return server.command(words);
  }

  /** Returns a command that runs on the other host. */
  public Command command(Object... words) {
    return other.command(words);
  }

  /** Whether the other host can connect to this port of the server's host. */
  public boolean reaches(int port) {
    return command("nc", "-z", SERVER_ADDRESS, port).succeeds();
  }

  /** Whether the server's host can connect to this port on its loopback address. */
  public boolean listensLocally(int port) {
    return onServer("nc", "-z", "127.0.0.1", port).succeeds();
  }

  @Override
  public void close() {
    other.close();
    server.close();
  }
}
