package conclave.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server and its clients prove themselves with one certificate, which all of them trust. */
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

  /** Such a client offers HTTP/2, too. */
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
          .isEqualTo("{\"health\":\"true\"}");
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
