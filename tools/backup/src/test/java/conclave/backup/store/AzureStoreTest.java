package conclave.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What Azurite doesn't do, against a mock. StoreContractTest uses the emulator. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AzureStoreTest {
  private static final String LOCATION = "azure://account/container/zk";
  private static final String SAS = "AZURE_STORAGE_SAS_TOKEN";

  private final List<String> queries = new CopyOnWriteArrayList<>();
  private volatile HttpHandler answer;
  private HttpServer server;
  private String endpoint;

  @BeforeEach
  void reset() {
    queries.clear();
    answer = exchange -> exchange.sendResponseHeaders(201, -1);
  }

  @BeforeAll
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
          queries.add(exchange.getRequestURI().getRawQuery());
          answer.handle(exchange);
          exchange.close();
        });
    server.start();
    endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
  }

  @AfterAll
  void stop() {
    server.stop(0);
  }

  private ObjectStore store(String location, String variable, String value) throws Exception {
    return AzureStore.at(
        location,
        new AzureSettings(endpoint, null, Map.of(variable, value)::get, TestNetwork.DIRECT));
  }

  private ObjectStore store() throws Exception {
    return store(LOCATION, SAS, "sig=secret");
  }

  private static void send(HttpExchange exchange, int status, String text) throws IOException {
    exchange.sendResponseHeaders(status, 0);
    exchange.getResponseBody().write(text.getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"?sv=1&sig=a%2B\r\n", "\"sv=1&sig=a+\"", "https://127.0.0.1/c?sv=1&sig=a%2B"})
  void aSasIsAcceptedAsAzuresToolsPrintIt(String sas) throws Exception {
    store(LOCATION, SAS, sas).delete("file");
    assertThat(queries).containsExactly("sv=1&sig=a%2B");
  }

  @ParameterizedTest
  @CsvSource({
    "/container?sig=secret, AZURE_STORAGE_SAS_TOKEN, sig=secret, azure://account/container/prefix",
    "/, AZURE_STORAGE_SAS_TOKEN, sig=secret, azure://account/container/prefix",
    "/container, AZURE_STORAGE_SAS_TOKEN, secret, must contain a SAS",
    "/container, AZURE_STORAGE_SAS_TOKEN, sig=secret%2, must contain a SAS",
    "/container, AZURE_STORAGE_SAS_TOKEN, sig=secret x, must contain a SAS",
    "/container, AZURE_STORAGE_KEY, secret, needs credentials",
    "/container, AZURE_FEDERATED_TOKEN_FILE, missing, needs https://"
  })
  void badSettingsAreExplainedWithoutTheSecret(
      String path, String variable, String value, String message) {
    assertThatThrownBy(() -> store("azure://account" + path, variable, value))
        .hasMessageContaining(message)
        .hasMessageNotContaining("secret")
        .hasNoCause();
  }

  @ParameterizedTest
  @CsvSource({
    "401, InvalidAuthenticationInfo, IOException",
    "403, AuthenticationFailed, IOException",
    "404, ContainerNotFound, IOException",
    "409, BlobArchived, UnreadableFileException",
    "412, LeaseIdMissing, IOException",
    "503, ServerBusy, UnreachableStoreException"
  })
  void aRefusalIsNeitherAMissingFileNorAFailedCondition(int status, String code, String type)
      throws Exception {
    answer =
        exchange -> {
          exchange.getResponseHeaders().set("x-ms-error-code", code);
          send(exchange, status, exchange.getRequestURI().toString());
        };
    ObjectStore store = store();
    assertThatThrownBy(() -> store.open("file", 0))
        .hasMessageContaining(status + " " + code)
        .hasMessageNotContaining("secret")
        .matches(e -> e.getClass().getSimpleName().equals(type), type);
    assertThatThrownBy(() -> store.replace("index", null, new byte[1])).hasMessageContaining(code);
    assertThatThrownBy(() -> store.delete("file")).hasMessageContaining(code);
  }

  @Test
  void aThrottledBlobIsNotUnreadable() throws Exception {
    AtomicInteger refusals = new AtomicInteger();
    answer =
        exchange -> {
          boolean isRefused =
              !exchange.getRequestURI().getQuery().contains("comp=list")
                  && refusals.incrementAndGet() < 5;
          exchange.getResponseHeaders().set("x-ms-error-code", isRefused ? "ServerBusy" : "");
          send(exchange, isRefused ? 503 : 200, "<EnumerationResults/>");
        };
    ObjectStore store = new RetryingStore(store(), TestRetries.IMMEDIATE);
    store.list("");

    assertThat(store.read("index")).isNotNull();
  }

  @ParameterizedTest
  @CsvSource({"503, Retry-After, 9", "429, Other, 9", "503, Other, 3"})
  void throttlingOfTheFirstRequestGetsAllAttempts(int status, String header, int attempts)
      throws Exception {
    answer =
        exchange -> {
          exchange.getResponseHeaders().set(header, "10");
          exchange.sendResponseHeaders(status, -1);
        };
    ObjectStore store = new RetryingStore(store(), TestRetries.IMMEDIATE);
    assertThatThrownBy(() -> store.list("")).isInstanceOf(UnreachableStoreException.class);
    assertThat(queries).hasSize(attempts);
  }

  @Test
  void anEndpointWithAnUnderscoreIsExplained() {
    var settings = new AzureSettings("http://shop_azurite", null, name -> null, TestNetwork.DIRECT);
    assertThatThrownBy(() -> AzureStore.at(LOCATION, settings))
        .hasMessageContainingAll("--azure-endpoint", "underscore");
  }

  @Test
  void aPartGetsMoreAttemptsThanOtherCalls(@TempDir Path directory) throws Exception {
    int lastRefused = 1 + TestRetries.IMMEDIATE.attempts();
    answer =
        exchange ->
            exchange.sendResponseHeaders(
                queries.size() > 1 && queries.size() <= lastRefused ? 503 : 201, -1);
    RetryingStore store = new RetryingStore(store(), TestRetries.IMMEDIATE);

    store.put(
        "file", Files.write(directory.resolve("file"), new byte[(int) FilePart.USUAL_BYTES + 1]));

    assertThat(queries).hasSize(lastRefused + 2);
    assertThat(store.sentParts()).isEqualTo(2);
  }

  @Test
  void aListingContinuesAfterAPageWithoutFiles() throws Exception {
    String page =
        """
        \ufeff<?xml version="1.0" encoding="utf-8"?><EnumerationResults><Blobs><Blob><Name>%s</Name>
        <Properties><Last-Modified>Thu, 01 Jan 1970 00:00:07 GMT</Last-Modified></Properties>
        </Blob></Blobs><NextMarker>%s</NextMarker></EnumerationResults>\
        """;
    answer =
        exchange ->
            send(
                exchange,
                200,
                queries.size() == 1
                    ? page.formatted("zk/a", "2!x=")
                    : page.formatted("zk/a/b", ""));
    assertThat(store().list("a")).containsExactly(new ObjectStore.Listed("a/b", 7000));
    assertThat(queries.get(1)).contains("&marker=2%21x%3D&");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "<html/>", "<EnumerationResults><Blobs>"})
  void anotherDocumentIsNoEmptyListing(String text) {
    answer = exchange -> send(exchange, 200, text);
    assertThatThrownBy(() -> store().list("a")).isInstanceOf(UnreachableStoreException.class);
  }

  @Test
  void aDownloadThatBreaksRepeatsOnlyItsLastRange() throws Exception {
    long begin = 5L << 30;
    long end = begin + AzureStore.RANGE_BYTES + 2;
    List<Long> offsets = new CopyOnWriteArrayList<>();
    answer =
        exchange -> {
          long from =
              Long.parseLong(exchange.getRequestHeaders().getFirst("x-ms-range").split("[=-]")[1]);
          offsets.add(from);
          int count = (int) Math.min(AzureStore.RANGE_BYTES, end - from);
          exchange
              .getResponseHeaders()
              .set("Content-Range", "bytes " + from + "-" + (from + count - 1) + "/" + end);
          exchange.sendResponseHeaders(206, count);
          exchange.getResponseBody().write(new byte[offsets.size() == 2 ? 1 : count]);
          exchange.getResponseBody().flush();
        };
    try (InputStream in = new RetryingStore(store(), TestRetries.IMMEDIATE).open("file", begin)) {
      assertThat(in.transferTo(OutputStream.nullOutputStream())).isEqualTo(end - begin);
    }
    assertThat(offsets).containsExactly(begin, end - 2, end - 2);
  }
}
