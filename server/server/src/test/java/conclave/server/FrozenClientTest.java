package conclave.server;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.Xid;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the sessions of clients whose requests wait for a quota. */
@Tag("full")
class FrozenClientTest {
  private static final int TIMEOUT_MS = 4_000;
  private static final int FIRST_XID = 100;

  /** At the quota, they take 200 s. */
  private static final int REQUESTS = 20_000;

  private static Request create(String path, String data, CreateMode mode) {
    byte[] bytes = data.getBytes(StandardCharsets.UTF_8);
    return new Request.Create(OpCode.CREATE, path, bytes, Acl.OPEN, mode.flag(), 0);
  }

  private static boolean exists(RawClient client, String path) throws IOException {
    return client.call(new Request.Exists(path, false)).error() == 0;
  }

  /** Creates the ephemeral {@code root/lock}, and sends a backlog that waits for a quota. */
  private static void lockAndSend(RawClient holder, String root, Request request, int count)
      throws IOException {
    holder.ok(create(root + "/lock", "", CreateMode.EPHEMERAL));
    holder.sendBytes(RawClient.frames(FIRST_XID, Collections.nCopies(count, request)));
  }

  @Test
  void onlyALiveClientKeepsItsLock(@TempDir Path dir) throws Exception {
    try (ConclaveServer server =
            Servers.start(dir, "tickTime=500", "nio.sessionlessCnxnTimeout=2000");
        RawClient admin = RawClient.connect(server.clientPort())) {
      for (String root : new String[] {"/reads", "/writes", "/live"}) {
        String quota = "/zookeeper/quota" + root;
        admin.ok(create(root, "", CreateMode.PERSISTENT));
        admin.ok(create(quota, "", CreateMode.PERSISTENT));
        admin.ok(
            create(quota + "/zookeeper_limits", "operationsPerSecond=100", CreateMode.PERSISTENT));
      }
      awaitQuotas(server);
      try (RawClient judge = RawClient.connect(server.clientPort());
          RawClient live = RawClient.connect(server.clientPort(), TIMEOUT_MS);
          RawClient reader = RawClient.connect(server.clientPort(), 2 * TIMEOUT_MS);
          RawClient writer = RawClient.connect(server.clientPort(), 2 * TIMEOUT_MS)) {
        // The first path decides a client's quota, and this client must have none.
        exists(judge, "/zookeeper");
        lockAndSend(live, "/live", new Request.GetData("/live", false), REQUESTS);
        lockAndSend(reader, "/reads", new Request.GetData("/reads", false), REQUESTS);
        lockAndSend(writer, "/writes", new Request.SetData("/writes", null, -1), REQUESTS);
        int[] xid = {FIRST_XID};
        Await.until(
            "the frozen clients lose their locks",
            30_000,
            () -> {
              live.ping();
              assertThat(live.readReply().xid()).isEqualTo(xid[0]++);
              return !exists(judge, "/reads/lock") && !exists(judge, "/writes/lock");
            });
        assertThat(exists(judge, "/live/lock")).isTrue();

        // The rest of the backlog is complete and in order.
        judge.ok(
            new Request.SetData(
                "/zookeeper/quota/live/zookeeper_limits",
                "operationsPerSecond=1000000".getBytes(StandardCharsets.UTF_8),
                -1));
        while (xid[0] < FIRST_XID + REQUESTS) {
          int replied = live.readReply().xid();
          if (replied != Xid.PING) {
            assertThat(replied).isEqualTo(xid[0]++);
          }
        }
      }
    }
  }

  /** Until version 2.9, kazoo pings only if it has also received nothing. */
  @Test
  void clientThatDoesNotPingBetweenRepliesKeepsItsLock(@TempDir Path dir) throws Exception {
    try (ConclaveServer server =
            Servers.start(dir, "tickTime=500", "nio.sessionlessCnxnTimeout=500");
        RawClient admin = RawClient.connect(server.clientPort())) {
      admin.ok(create("/slow", "", CreateMode.PERSISTENT));
      admin.ok(create("/zookeeper/quota/slow", "", CreateMode.PERSISTENT));
      admin.ok(
          create(
              "/zookeeper/quota/slow/zookeeper_limits",
              "operationsPerSecond=20",
              CreateMode.PERSISTENT));
      awaitQuotas(server);
      Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort());
      try (RawClient client = RawClient.on(socket)) {
        client.handshake(0, new byte[16], TIMEOUT_MS);
        lockAndSend(client, "/slow", new Request.Exists("/slow", false), 130);
        socket.setSoTimeout(TIMEOUT_MS / 3);
        for (int answered = 0; answered < 130; ) {
          try {
            answered += client.readReply().xid() == Xid.PING ? 0 : 1;
          } catch (SocketTimeoutException silence) {
            client.ping();
          }
        }
        assertThat(exists(admin, "/slow/lock")).isTrue();
      }
    }
  }

  /** Event loops apply new quotas at the check that also ends a connection without a session. */
  private static void awaitQuotas(ConclaveServer server) throws IOException {
    try (RawClient silent = RawClient.open(server.clientPort())) {
      assertThat(silent.readToEnd()).isEmpty();
    }
  }
}
