package conclave.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.etcd.host.EtcdOptions;
import conclave.etcd.values.EtcdVersions;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RangeResponse;
import conclave.harness.Certificates;
import conclave.harness.Http;
import conclave.http.HttpPort;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Iterator;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The server and its clients prove themselves with one certificate, which all of them trust. */
@Timeout(120)
class TlsTest {
  private static final char[] PASSWORD = Certificates.PASSWORD.toCharArray();

  private static KeyManagerFactory keys;
  private static TrustManagerFactory trust;

  @BeforeAll
  static void makeCertificate(@TempDir Path directory) throws Exception {
    KeyStore store =
        Certificates.load(
            Certificates.keyStore(directory.resolve("keys"), "CN=test", "ip:127.0.0.1"));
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
            .applicationProtocolConfig(HttpPort.ALPN)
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
  @Tag("full")
  void clientThatOffersBothProtocolsGetsGrpcAndJson() throws Exception {
    try (TestServer server = start()) {
      Http client = https(server, HttpClient.Version.HTTP_2);
      HttpResponse<String> grpc =
          client
              .header("Content-Type", "application/grpc")
              .post("/etcdserverpb.Maintenance/Status", new byte[5]);
      assertThat(grpc.version()).isEqualTo(HttpClient.Version.HTTP_2);
      assertThat(grpc.body()).contains(EtcdVersions.API);

      HttpRequest.Builder create =
          client.request("POST", "/v3/watch", "{\"create_request\":{\"key\":\"YQ==\"}}");
      try (Stream<String> lines = client.send(create, HttpResponse.BodyHandlers.ofLines()).body()) {
        Iterator<String> watch = lines.iterator();
        assertThat(watch.next()).contains("\"created\":true");
        // Larger than the windows of flow control.
        String value = "\"value\":\"" + "MTIz".repeat(400_000) + '"';
        assertThat(
                answer(
                    HttpClient.Version.HTTP_2,
                    client.post("/v3/kv/put", "{\"key\":\"YQ==\"," + value + "}")))
            .startsWith("200 ");
        assertThat(watch.next()).contains(value);
      }
      assertThat(answer(HttpClient.Version.HTTP_2, client.post("/v3/kv/range", "{}")))
          .startsWith("400 ")
          .contains("key is not provided");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
  @Tag("full")
  void refusalsAreTheSameInBothProtocols(HttpClient.Version version) throws Exception {
    try (TestServer server = start()) {
      Http client = https(server, version);
      Http website = client.header("Origin", "https://example.org");
      assertThat(answer(version, website.post("/v3/kv/put", "{\"key\":\"YQ==\"}")))
          .startsWith("403 ");
      assertThat(answer(version, client.get("/nothing"))).startsWith("404 ");
      assertThat(answer(version, client.get("/v3/kv/put"))).startsWith("405 ");
      assertThat(answer(version, client.get("/version"))).startsWith("200 ");
      assertThat(answer(version, client.post("/v3/kv/put", " ".repeat(4_200_000))))
          .startsWith("413 ");
    }
  }

  private static Http https(TestServer server, HttpClient.Version version) throws Exception {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return Http.at("https://127.0.0.1:" + server.port()).tls(tls).version(version);
  }

  private static String answer(HttpClient.Version version, HttpResponse<String> response) {
    assertThat(response.version()).isEqualTo(version);
    return response.statusCode() + " " + response.body();
  }

  @Test
  void clientForHttpGetsJson() throws Exception {
    try (TestServer server = start()) {
      Http client = https(server, HttpClient.Version.HTTP_2);
      assertThat(client.get("/health").body()).startsWith("{\"health\":\"true\"");
      SSLContext withoutKeys = SSLContext.getInstance("TLS");
      withoutKeys.init(null, trust.getTrustManagers(), null);
      assertThatThrownBy(() -> client.tls(withoutKeys).get("/health"))
          .isInstanceOf(IOException.class);
    }
  }
}
