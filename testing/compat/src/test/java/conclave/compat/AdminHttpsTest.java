package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Base64;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A standalone server's AdminServer with HTTP and HTTPS on one port. It is configured only by
 * system properties, with an elliptic-curve key in a PEM file without a password.
 */
@Timeout(300)
final class AdminHttpsTest extends OneServer {
  private static final int PORT = FreePorts.next();

  AdminHttpsTest() throws Exception {
    super(spec(pemFile()));
  }

  private static ServerSpec spec(Path pem) {
    return ServerSpec.standard()
        .without("admin.enableServer")
        .property("zookeeper.admin.enableServer", "true")
        .property("zookeeper.admin.serverPort", Integer.toString(PORT))
        .property("zookeeper.admin.portUnification", "true")
        .property("zookeeper.ssl.quorum.keyStore.location", pem.toString())
        .property("zookeeper.ssl.quorum.keyStore.password", "")
        .property("zookeeper.ssl.quorum.keyStore.type", "PEM")
        .property("zookeeper.ssl.quorum.trustStore.location", pem.toString())
        .property("zookeeper.ssl.quorum.trustStore.password", "")
        .property("zookeeper.ssl.quorum.trustStore.type", "PEM");
  }

  @Test
  void commandsAreListedOverHttpAndHttps() throws Exception {
    assertThat(get("http")).contains("ruok");
    assertThat(get("https")).contains("ruok");
  }

  private static String get(String scheme) throws IOException, GeneralSecurityException {
    URI uri = URI.create(scheme + "://localhost:" + PORT + "/commands");
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    if (connection instanceof HttpsURLConnection https) {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new TrustsAll()}, null);
      https.setSSLSocketFactory(context.getSocketFactory());
      https.setHostnameVerifier((host, session) -> true);
    }
    try (InputStream in = connection.getInputStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static Path pemFile() throws Exception {
    Path home = Files.createTempDirectory("conclave-pem-");
    Path store = home.resolve("keys.p12");
    Process keytool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-alias",
                "key",
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-dname",
                "CN=localhost",
                "-validity",
                "30",
                "-storetype",
                "PKCS12",
                "-keystore",
                store.toString(),
                "-storepass",
                "changeit")
            .redirectErrorStream(true)
            .start();
    assertThat(keytool.waitFor()).isZero();
    KeyStore keys = KeyStore.getInstance(store.toFile(), "changeit".toCharArray());
    return Files.writeString(
        home.resolve("keys.pem"),
        pem("PRIVATE KEY", keys.getKey("key", "changeit".toCharArray()).getEncoded())
            + pem("CERTIFICATE", keys.getCertificate("key").getEncoded()));
  }

  private static String pem(String type, byte[] content) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + type + "-----\n" + text + "\n-----END " + type + "-----\n";
  }

  /** The test doesn't check the server's certificate. */
  private static final class TrustsAll implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
