package conclave.console;

import conclave.console.web.Replies;
import conclave.harness.ChildServer;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A client with its own loopback address that writes and reads until it is closed. */
final class Traffic implements AutoCloseable {
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final RawClient client;

  Traffic(ChildServer server, String address, int readsPerWrite) throws IOException {
    client =
        RawClient.on(new Socket("127.0.0.1", server.port(), InetAddress.getByName(address), 0))
            .withSession();
    String path = "/worker-" + Long.toHexString(client.sessionId());
    client.ok(
        new Request.Create(OpCode.CREATE, path, null, Acl.OPEN, CreateMode.EPHEMERAL.flag(), 0));
    thread.scheduleWithFixedDelay(() -> round(path, readsPerWrite), 0, 100, TimeUnit.MILLISECONDS);
  }

  String session() {
    return Replies.hex(client.sessionId());
  }

  private void round(String path, int reads) {
    try {
      client.ok(new Request.SetData(path, new byte[100], -1));
      for (int i = 0; i < reads; i++) {
        client.ok(new Request.GetData("/zookeeper/config", true));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    thread.execute(
        new FutureTask<>(() -> {
          try (client) {
            return client.call(new Request.CloseSession());
          }
        }));
    thread.shutdown();
  }
}
