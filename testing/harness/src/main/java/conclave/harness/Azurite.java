package conclave.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLContext;

/**
 * The emulator of Azure Blob Storage on loopback, with TLS and one container. .ci/install-azurite
 * installs it.
 */
public final class Azurite extends ChildProcess {
  public static final String CONTAINER = "azure://testaccount/backups";

  private static final String ACCOUNT = "testaccount";
  private static final byte[] KEY = "the key of a test's account".getBytes(UTF_8);
  private static final String SAS_VERSION = "2019-12-12";

  private final int port = FreePorts.next();
  private final Path keyStore;

  /** Starts the emulator, and creates the container. */
  public Azurite(Path home) throws Exception {
    super(home.resolve("azurite.log"));
    keyStore = Certificates.keyStore(home.resolve("azurite.p12"), "CN=azurite", "ip:127.0.0.1");
    Path pem = Certificates.toPem(keyStore, home.resolve("azurite.pem"));
    start(
        Command.of(
                Installed.program("azurite", "azurite-blob"), "--silent", "--inMemoryPersistence")
            .with("--blobHost", "127.0.0.1", "--blobPort", port)
            .with("--oauth", "basic", "--cert", pem, "--key", pem)
            .in(home)
            .variable("AZURITE_ACCOUNTS", ACCOUNT + ":" + Base64.getEncoder().encodeToString(KEY)));
    Await.until(
        "Azurite's start", 120_000, () -> !alive() || log().contains("successfully listens"));
    String create = "/backups?restype=container&" + sas(Duration.ofHours(1));
    if (!alive() || Http.at(endpoint()).tls(trust()).send("PUT", create, "").statusCode() != 201) {
      close();
      throw new IOException("Azurite has created no container: " + log());
    }
  }

  public String endpoint() {
    return "https://127.0.0.1:" + port + "/" + ACCOUNT;
  }

  /** Returns the PKCS12 store with the key and the certificate for 127.0.0.1. */
  public Path keyStore() {
    return keyStore;
  }

  public SSLContext trust() throws IOException, GeneralSecurityException {
    return Certificates.trustingContext(
        Certificates.toPemCertificate(keyStore, keyStore.resolveSibling("azurite.crt")));
  }

  /** Returns a SAS for the whole account. */
  public static String sas(Duration lifetime) throws GeneralSecurityException {
    String expiry = Instant.now().plus(lifetime).truncatedTo(ChronoUnit.SECONDS).toString();
    String signed =
        String.join("\n", ACCOUNT, "rwdl", "b", "co", "", expiry, "", "", SAS_VERSION, "");
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(KEY, mac.getAlgorithm()));
    String signature = Base64.getEncoder().encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
    return "sv=%s&ss=b&srt=co&sp=rwdl&se=%s&sig=%s"
        .formatted(SAS_VERSION, expiry, URLEncoder.encode(signature, UTF_8));
  }
}
