package conclave.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Failures of uploads in parts, against a mock. StoreContractTest uses a real server. */
@Tag("full")
class S3UploadTest {
  private static final long FILE_BYTES = FilePart.USUAL_BYTES + 3;

  private record Refusal(String request, int status, String code) {}

  @TempDir Path directory;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final Queue<Refusal> refusals = new ConcurrentLinkedQueue<>();
  private final Map<String, Headers> headers = new ConcurrentHashMap<>();
  private volatile long storedBytes = FILE_BYTES;
  private volatile Thread interruptedAtPart;
  private HttpServer server;
  private ObjectStore store;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::answer);
    server.start();
    Path credentials =
        Files.writeString(
            directory.resolve("credentials"),
            "[default]\naws_access_key_id=a\naws_secret_access_key=b\n");
    URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    var settings =
        new S3Settings(endpoint, false, "r", null, credentials, "aws:kms", "k", TestNetwork.DIRECT);
    store = new RetryingStore(S3Store.at("s3://bucket", settings), TestRetries.IMMEDIATE);
  }

  @AfterEach
  void stop() {
    store.close();
    server.stop(0);
  }

  private static String kindOf(HttpExchange exchange) {
    String query = String.valueOf(exchange.getRequestURI().getQuery());
    boolean isConditional = exchange.getRequestHeaders().containsKey("If-None-Match");
    return switch (exchange.getRequestMethod()) {
      case "PUT" -> query.replaceFirst(".*partNumber=(\\d+).*", "part$1");
      case "POST" ->
          query.startsWith("uploads") ? "begin" : isConditional ? "complete" : "overwrite";
      case "DELETE" -> "abort";
      default -> "size";
    };
  }

  private void answer(HttpExchange exchange) throws IOException {
    exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
    String kind = kindOf(exchange);
    requests.add(kind);
    headers.put(kind, exchange.getRequestHeaders());
    if (interruptedAtPart != null && kind.equals("part1")) {
      interruptedAtPart.interrupt();
    }
    Refusal refusal =
        !refusals.isEmpty() && refusals.peek().request().equals(kind) ? refusals.remove() : null;
    int status = refusal == null ? 200 : refusal.status();
    if (kind.equals("size")) {
      exchange.getResponseHeaders().set("Content-Length", "" + storedBytes);
      exchange.sendResponseHeaders(status, -1);
    } else {
      String xml =
          refusal == null
              ? "<Result><UploadId>id</UploadId><ETag>tag</ETag></Result>"
              : refusal.code() == null ? "" : "<Error><Code>" + refusal.code() + "</Code></Error>";
      exchange.sendResponseHeaders(status, xml.length());
      exchange.getResponseBody().write(xml.getBytes(UTF_8));
    }
    exchange.close();
  }

  private void upload() throws IOException {
    store.put("file", Files.write(directory.resolve("file"), new byte[(int) FILE_BYTES]));
  }

  @Test
  void onlyTheFailedPartIsRepeated() throws IOException {
    // More failures than the SDK retries by itself.
    refusals.addAll(Collections.nCopies(4, new Refusal("part2", 500, "InternalError")));
    upload();
    assertThat(String.join(" ", requests))
        .isEqualTo("begin part1 " + "part2 ".repeat(5) + "complete");
    assertThat(headers.get("begin").getFirst("x-amz-server-side-encryption-aws-kms-key-id"))
        .isEqualTo("k");
    assertThat(headers.get("part2").getFirst("Content-Length")).isEqualTo("3");
    assertThat(headers.get("part2").keySet())
        .contains("Content-md5")
        .noneMatch(name -> name.matches("(?i).*(checksum|trailer|content-encoding|encryption).*"));
  }

  @ParameterizedTest
  @CsvSource({
    "404, NoSuchUpload, size abort",
    "412, PreconditionFailed, size abort",
    "501, NotImplemented, overwrite",
    "200, InternalError, complete",
    "200, , size"
  })
  void aRefusedCompletionIsCheckedOrRepeated(int status, String code, String next)
      throws IOException {
    refusals.add(new Refusal("complete", status, code));
    upload();
    assertThat(String.join(" ", requests)).isEqualTo("begin part1 part2 complete " + next);
  }

  @Test
  void anEmptyAnswerDoesNotProveACompletion() throws IOException {
    refusals.add(new Refusal("complete", 200, null));
    refusals.add(new Refusal("size", 404, ""));

    upload();

    assertThat(requests).endsWith("complete", "size", "complete");
  }

  @Test
  void aTruncatedFileIsReplaced() throws IOException {
    storedBytes = 1;
    refusals.add(new Refusal("complete", 412, "PreconditionFailed"));
    upload();
    assertThat(requests).endsWith("complete", "size", "overwrite");
  }

  @Test
  void anUploadThatTheStoreHasDroppedFails() {
    refusals.add(new Refusal("complete", 404, "NoSuchUpload"));
    refusals.add(new Refusal("size", 404, ""));
    assertThatThrownBy(this::upload).hasMessageContaining("NoSuchUpload");
  }

  @Test
  void aFailedUploadIsAbortedAndKeepsItsReason() {
    refusals.add(new Refusal("part2", 403, "QuotaExceeded"));
    refusals.add(new Refusal("abort", 403, "AccessDenied"));
    assertThatThrownBy(this::upload).isInstanceOf(FullStoreException.class);
    assertThat(requests).containsExactly("begin", "part1", "part2", "abort");
  }

  @Test
  void anInterruptedUploadIsAborted() {
    interruptedAtPart = Thread.currentThread();
    assertThatThrownBy(this::upload).isInstanceOf(IOException.class);
    assertThat(Thread.interrupted()).isTrue();
    assertThat(requests).containsExactly("begin", "part1", "abort");
  }
}
