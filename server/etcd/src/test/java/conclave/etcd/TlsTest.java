package conclave.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.etcd.cluster.ServerMethods;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RangeResponse;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Iterator;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The server and its clients prove themselves with one certificate, which all of them trust. */
@Timeout(120)
class TlsTest {
  private static final char[] PASSWORD = "change-it".toCharArray();

  private static KeyManagerFactory keys;
  private static TrustManagerFactory trust;

  @BeforeAll
  static void makeCertificate(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("keys");
    Process keytool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-keystore",
                file.toString(),
                "-storepass",
                new String(PASSWORD),
                "-alias",
                "key",
                "-keyalg",
                "EC",
                "-dname",
                "CN=test",
                "-ext",
                "SAN=ip:127.0.0.1")
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("keytool.log").toFile())
            .start();
    assertThat(keytool.waitFor()).isZero();
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(file)) {
      store.load(in, PASSWORD);
    }
    keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, PASSWORD);
    trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
  }

  private TestServer start() throws IOException {
    SslContext tls =
        SslContextBuilder.forServer(keys)
            .trustManager(trust)
            .clientAuth(ClientAuth.REQUIRE)
            .build();
    return TestServer.conclave(new MemoryKeyspace(), EtcdOptions.DEFAULT, tls);
  }

  @Test
  void clientWithACertificateIsServed() throws Exception {
    SslContext tls = GrpcSslContexts.forClient().keyManager(keys).trustManager(trust).build();
    try (TestServer server = start();
        ApiClient client = new ApiClient(server.port(), tls)) {
      RangeRequest get = RangeRequest.newBuilder().setKey(copyFromUtf8("a")).build();
      assertThat(client.call("KV/Range", get, RangeResponse.getDefaultInstance()).getCount())
          .isZero();
    }
  }

  /** Proxies offer both protocols, and need HTTP/2 for gRPC. */
  @Test
  void clientThatOffersBothProtocolsGetsGrpcAndJson() throws Exception {
    try (TestServer server = start()) {
      HttpClient client = httpClient(HttpClient.Version.HTTP_2);
      HttpRequest status =
          to(server, "/etcdserverpb.Maintenance/Status")
              .header("Content-Type", "application/grpc")
              .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[5]))
              .build();
      HttpResponse<String> grpc = client.send(status, HttpResponse.BodyHandlers.ofString());
      assertThat(grpc.version()).isEqualTo(HttpClient.Version.HTTP_2);
      assertThat(grpc.body()).contains(ServerMethods.VERSION);

      HttpRequest create = post(server, "/v3/watch", "{\"create_request\":{\"key\":\"YQ==\"}}");
      try (Stream<String> lines = client.send(create, HttpResponse.BodyHandlers.ofLines()).body()) {
        Iterator<String> watch = lines.iterator();
        assertThat(watch.next()).contains("\"created\":true");
        // Larger than the windows of flow control.
        String value = "\"value\":\"" + "MTIz".repeat(400_000) + '"';
        assertThat(answer(client, post(server, "/v3/kv/put", "{\"key\":\"YQ==\"," + value + "}")))
            .startsWith("200 ");
        assertThat(watch.next()).contains(value);
      }
      assertThat(answer(client, post(server, "/v3/kv/range", "{}")))
          .startsWith("400 ")
          .contains("key is not provided");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
  void refusalsAreTheSameInBothProtocols(HttpClient.Version version) throws Exception {
    try (TestServer server = start()) {
      HttpClient client = httpClient(version);
      HttpRequest fromWebsite =
          to(server, "/v3/kv/put")
              .header("Origin", "https://example.org")
              .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
              .build();
      assertThat(answer(client, fromWebsite)).startsWith("403 ");
      assertThat(answer(client, to(server, "/nothing").build())).startsWith("404 ");
      assertThat(answer(client, to(server, "/v3/kv/put").build())).startsWith("405 ");
      assertThat(answer(client, to(server, "/version").build())).startsWith("200 ");
      assertThat(answer(client, post(server, "/v3/kv/put", " ".repeat(4_200_000))))
          .startsWith("413 ");
    }
  }

  private static HttpClient httpClient(HttpClient.Version version) throws Exception {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return HttpClient.newBuilder().sslContext(tls).version(version).build();
  }

  private static HttpRequest.Builder to(TestServer server, String path) {
    return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + server.port() + path));
  }

  private static HttpRequest post(TestServer server, String path, String json) {
    return to(server, path).POST(HttpRequest.BodyPublishers.ofString(json)).build();
  }

  private static String answer(HttpClient client, HttpRequest request) throws Exception {
    HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.version()).isEqualTo(client.version());
    return response.statusCode() + " " + response.body();
  }

  @Test
  void clientForHttpGetsJson() throws Exception {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    try (TestServer server = start()) {
      URI health = URI.create("https://127.0.0.1:" + server.port() + "/health");
      assertThat(
              HttpClient.newBuilder()
                  .sslContext(tls)
                  .build()
                  .send(
                      HttpRequest.newBuilder(health).build(), HttpResponse.BodyHandlers.ofString())
                  .body())
          .startsWith("{\"health\":\"true\"");
      SSLContext withoutKeys = SSLContext.getInstance("TLS");
      withoutKeys.init(null, trust.getTrustManagers(), null);
      assertThatThrownBy(
              () ->
                  HttpClient.newBuilder()
                      .sslContext(withoutKeys)
                      .build()
                      .send(
                          HttpRequest.newBuilder(health).build(),
                          HttpResponse.BodyHandlers.ofString()))
          .isInstanceOf(IOException.class);
    }
  }
}
