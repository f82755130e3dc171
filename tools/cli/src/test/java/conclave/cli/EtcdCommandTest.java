package conclave.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import conclave.harness.Jvm;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class EtcdCommandTest {
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int GOAWAY = 7;
  private static final int END_HEADERS = 4;

  private final int port = FreePorts.next();
  @TempDir Path home;
  @AutoClose private ChildProcess server;

  private void start(String flag) throws Exception {
    String peer = "http://127.0.0.1:" + FreePorts.next();
    server =
        Command.of(Jvm.conclave())
            .with("etcd", flag, "--data-dir", home.resolve("data"))
            .with("--listen-client-urls", "http://127.0.0.1:" + port)
            .with("--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer)
            .start(home.resolve("server.log"));
    Await.until("etcd's line", () -> server.log().contains("\"status\":\"SERVING\""));
    assertThat(server.log()).containsOnlyOnce("ready to serve client requests");
  }

  @Test
  void theFirstWriteAfterEtcdsLogLineSucceeds() throws Exception {
    start("--log-format=console");

    assertThat(Http.at(port).send("POST", "/v3/kv/put", "{\"key\":\"YQ==\"}").body())
        .contains("\"revision\":\"2\"");
  }

  @Test
  void aClientMayPingAsOftenAsTheFlagAllows() throws Exception {
    start("--grpc-keepalive-min-time=1ms");

    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
      write(socket, SETTINGS, 0, 0, "");
      // HPACK's indexes of POST and http.
      String watch =
          "\u0083\u0086"
              + literal(":path", "/etcdserverpb.Watch/Watch")
              + literal("content-type", "application/grpc");
      write(socket, HEADERS, END_HEADERS, 1, watch);
      for (int i = 0; i < 8; i++) {
        write(socket, PING, 0, 0, "12345678");
        assertThat(nextPingOrGoAway(socket.getInputStream())).isEqualTo(PING);
        long answered = System.nanoTime();
        Await.until("the interval", () -> System.nanoTime() - answered > 20_000_000);
      }
    }
  }

  private static String literal(String name, String value) {
    return "\0" + (char) name.length() + name + (char) value.length() + value;
  }

  private static void write(Socket socket, int type, int flags, int stream, String payload)
      throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(9 + payload.length());
    frame.putInt(payload.length() << 8 | type).put((byte) flags).putInt(stream);
    socket.getOutputStream().write(frame.put(payload.getBytes(ISO_8859_1)).array());
  }

  private static int nextPingOrGoAway(InputStream in) throws IOException {
    ByteBuffer header = ByteBuffer.wrap(in.readNBytes(9));
    in.skipNBytes(header.getInt(0) >>> 8);
    int type = header.get(3);
    return type == PING || type == GOAWAY ? type : nextPingOrGoAway(in);
  }
}
