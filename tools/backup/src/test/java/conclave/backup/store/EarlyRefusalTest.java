package conclave.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A store that answers "Expect: 100-continue" with an error, which the JDK's server can't do. */
@Tag("full")
class EarlyRefusalTest {
  @TempDir Path directory;

  private static void refuseAll(ServerSocket server, String code) {
    String xml = "<Error><Code>" + code + "</Code><Message>No.</Message></Error>";
    String answer = "HTTP/1.1 400 No\r\nContent-Length: " + xml.length() + "\r\n\r\n" + xml;
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        var in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
        List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
        if (head.contains("Content-Length: 1800000")) {
          client.getOutputStream().write(answer.getBytes(UTF_8));
        }
      } catch (IOException closed) {
        // The test has ended.
      }
    }
  }

  /** For the name store.corp.test, the same server is the proxy. */
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, XMinioAdminBucketQuotaExceeded, has no space for file: No (400 XMinioAdminBucketQuota",
    "store.corp.test, EntityTooLarge, refuses to write file: No (400 EntityTooLarge)"
  })
  void theStoresReasonIsReported(String host, String code, String message) throws IOException {
    Path file = Files.write(directory.resolve("file"), new byte[1_800_000]);
    Path credentials =
        Files.writeString(
            directory.resolve("credentials"),
            "[default]\naws_access_key_id=a\naws_secret_access_key=b\n");
    try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"))) {
      new Thread(() -> refuseAll(server, code)).start();
      URI endpoint = URI.create("http://" + host + ":" + server.getLocalPort());
      var network =
          StoreNetwork.of(null, Map.of("HTTP_PROXY", "127.0.0.1:" + server.getLocalPort())::get);
      var settings = new S3Settings(endpoint, false, "r", null, credentials, null, null, network);
      try (ObjectStore store = S3Store.at("s3://bucket", settings)) {
        assertThatThrownBy(() -> store.put("file", file)).hasMessageContaining(message);
      }
    }
  }
}
