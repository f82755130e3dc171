package conclave.testkit;

import conclave.server.ConclaveServer;
import conclave.server.config.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Supplier;

/**
 * A test server's port for etcd's clients. It is opened on first use, and again at each restart.
 */
final class EtcdEndpoint {
  private static final String HOST = "127.0.0.1";
  private static final int MOST_ATTEMPTS = 50;

  private final ReservedPorts reserved;

  /** 0 until it is used, and if the server's settings have {@code etcdClientPort}. */
  private int port;

  EtcdEndpoint(ReservedPorts reserved) {
    this.reserved = reserved;
  }

  /**
   * @param running fails for a stopped server
   */
  String url(Supplier<ConclaveServer> running) {
    return "http://" + HOST + ":" + (port == 0 ? open(running.get()) : port);
  }

  private int open(ConclaveServer server) {
    for (int attempt = 1; server.etcdClientPort() <= 0; attempt++) {
      try {
        openAt(server, reserved.next());
      } catch (IOException e) {
        if (attempt == MOST_ATTEMPTS) {
          throw new UncheckedIOException(e);
        }
      }
    }
    return server.etcdClientPort();
  }

  /** Gives a restarted server the port that it had. Closes the server if that fails. */
  ConclaveServer reopen(ConclaveServer server) throws IOException {
    try {
      return port == 0 ? server : openAt(server, port);
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  private ConclaveServer openAt(ConclaveServer server, int chosen) throws IOException {
    TestServer.inDaemonThread(() -> {
      server.openEtcdPort(new ServerConfig.Listener(HOST, chosen));
      return server;
    });
    port = chosen;
    return server;
  }
}
