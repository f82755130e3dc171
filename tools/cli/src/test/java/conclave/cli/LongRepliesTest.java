package conclave.cli;

import static conclave.cli.SmallServer.create;
import static conclave.cli.SmallServer.repeat;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.Certificates;
import conclave.harness.RawClient;
import conclave.protocol.ChildFilter;
import conclave.protocol.ErrorCode;
import conclave.protocol.KeeperFlag;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Collections;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replies that are longer than the memory for them. */
@Tag("full")
class LongRepliesTest {
  private static final Request LIST = new Request.GetChildren(OpCode.GET_CHILDREN, "/a", true);

  @TempDir Path dir;

  private static RawClient fill(SmallServer server, int children, int nameLength, int dataBytes)
      throws IOException {
    RawClient writer = server.session();
    writer.ok(create("/a", 0));
    repeat(writer, children, 100, i -> create("/a/" + "n".repeat(nameLength) + i, dataBytes));
    return writer;
  }

  @Test
  void listOf36MegabytesIsAnsweredInAHeapOf128() throws IOException {
    try (SmallServer server = new SmallServer(dir, 128)) {
      assertThat(fill(server, 7_200, 5_000, 3_400).ok(LIST).body().readInt()).isEqualTo(7_200);
    }
  }

  @Test
  void replyBeyondMaxUnreadBytesShowsOneMomentAndPrecedesItsEventOverTls() throws Exception {
    Path keys = Certificates.keyStore(dir.resolve("keys.p12"), "CN=server", "ip:127.0.0.1");
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(Certificates.load(keys));
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    try (SmallServer server =
        new SmallServer(
            dir,
            128,
            "maxUnreadBytes=2000000",
            "client.portUnification=true",
            "ssl.clientAuth=none",
            "ssl.keyStore.location=" + keys,
            "ssl.keyStore.password=" + Certificates.PASSWORD)) {
      RawClient writer = fill(server, 1_000, 10_000, 0);
      Socket plain =
          RawClient.connectSocket(server.port(), SmallServer.WINDOW_BYTES, SmallServer.PATIENCE_MS);
      try (RawClient reader =
          RawClient.on(tls.getSocketFactory().createSocket(plain, "127.0.0.1", server.port(), true))
              .withSession()) {
        reader.send(LIST);
        int next = reader.send(new Request.Exists("/a/new", false));
        Await.until("the reply has begun", () -> plain.getInputStream().available() > 0);
        writer.ok(create("/a/new", 0));

        assertThat(reader.read().body().readInt()).isEqualTo(1_000);
        assertThat(reader.read().isEvent()).isTrue();
        assertThat(reader.read().xid()).isEqualTo(next);
      }
    }
  }

  @Test
  void blockOfAKeeperMapIsReadInOneRequest() throws IOException {
    try (SmallServer server = new SmallServer(dir, 256)) {
      RawClient client = fill(server, 7_200, 0, 10_000);
      client.ok(new Request.GetData(KeeperFlag.PATH, false));
      RawClient.Frame reply =
          client.call(
              new Request.MultiRead(
                  IntStream.range(0, 7_200)
                      .<Request>mapToObj(i -> new Request.GetData("/a/" + i, false))
                      .toList()));
      assertThat(reply.error()).isZero();
      assertThat(reply.body().remaining()).isGreaterThan(72_000_000);
    }
  }

  @Test
  void multiReadOfAMillionPartsIsRefused() throws IOException {
    try (SmallServer server = new SmallServer(dir, 128)) {
      RawClient client = fill(server, 400, 0, 100_000);
      client.ok(new Request.GetData(KeeperFlag.PATH, false));
      Request multi =
          new Request.MultiRead(Collections.nCopies(1_000_000, new Request.Exists("/", false)));
      assertThat(client.call(multi).error()).isEqualTo(ErrorCode.MARSHALLING_ERROR.code());
      client.ok(LIST);
    }
  }

  @Test
  void stalledRepliesDoNotKeepEveryVersionOfAFullTree() throws IOException {
    try (SmallServer server = new SmallServer(dir, 128)) {
      RawClient writer = fill(server, 600, 0, 100_000);
      for (int version = 0; version < 2; version++) {
        RawClient stalled = server.session();
        stalled.send(
            new Request.FilteredList(
                OpCode.LIST_WITH_DATA, "/a", false, ChildFilter.ALL, false, true));
        assertThat(stalled.isEnded()).isFalse();
        repeat(writer, 600, 10, i -> new Request.SetData("/a/" + i, new byte[100_000], -1));
      }
      assertThat(server.log()).contains("reads a long reply too slowly");
    }
  }
}
