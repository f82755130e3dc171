package example.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.server.ConclaveServer;
import conclave.server.config.ZooCfg;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** An ensemble whose three servers are processes, so that an example can kill one. */
public final class Servers {
  private static final int SIZE = 3;

  /** The client ports, then those for replication, then those for elections. */
  private final List<Integer> ports = Ports.free(3 * SIZE);

  private final List<Child> processes = new ArrayList<>();

  /** Starts the servers, which end with the run, and waits until they listen. */
  public Servers(Demo demo) throws IOException, InterruptedException {
    for (int id = 1; id <= SIZE; id++) {
      processes.add(demo.start("server-" + id, List.of(), Server.class, "" + id, settings(id)));
    }
    for (Child process : processes) {
      process.await("listens");
    }
  }

  private String settings(int id) {
    StringBuilder lines =
        new StringBuilder(
            """
            clientPort=%s
            clientPortAddress=127.0.0.1
            tickTime=2000
            initLimit=10
            syncLimit=5
            preAllocSize=64
            admin.enableServer=false
            4lw.commands.whitelist=cons
            """
                .formatted(ports.get(id - 1)));
    for (int i = 0; i < SIZE; i++) {
      lines.append(
          "server.%s=127.0.0.1:%s:%s\n"
              .formatted(i + 1, ports.get(SIZE + i), ports.get(2 * SIZE + i)));
    }
    return lines.toString();
  }

  public String connectString() {
    return ports.stream().limit(SIZE).map(p -> "127.0.0.1:" + p).collect(Collectors.joining(","));
  }

  /** Returns the first server that has a client with a session. */
  public Child withAClient() throws IOException {
    for (int i = 0; i < SIZE; i++) {
      try (Socket socket = new Socket(InetAddress.getByName("127.0.0.1"), ports.get(i))) {
        socket.getOutputStream().write("cons".getBytes(UTF_8));
        if (new String(socket.getInputStream().readAllBytes(), UTF_8).contains("sid=")) {
          return processes.get(i);
        }
      }
    }
    throw new IllegalStateException("no server has a client");
  }

  /** Stands for {@code conclave server}. Its arguments are its id and its settings. */
  static final class Server {
    public static void main(String[] arguments) throws Exception {
      Path data = Files.createDirectory(Path.of("server-" + arguments[0]));
      Files.writeString(data.resolve("myid"), arguments[0]);
      String settings = arguments[1] + "dataDir=" + data.toAbsolutePath();
      try (ConclaveServer server =
          ConclaveServer.start(ZooCfg.parse(settings, Map.of()), Server::halt)) {
        System.out.println("listens on port " + server.clientPort());
        Child.awaitStop();
      }
    }

    private static void halt(int exitCode, String what, Throwable cause) {
      System.err.println(what + ": " + cause);
      Runtime.getRuntime().halt(exitCode);
    }
  }
}
