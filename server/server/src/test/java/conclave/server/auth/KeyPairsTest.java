package conclave.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import conclave.harness.Issuer;
import conclave.protocol.security.PemKeys;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyPairsTest {
  /** Each round of PBKDF2 allocates, and that count doesn't depend on the machine's load. */
  @ParameterizedTest
  @CsvSource({"PKCS12, secret", "PKCS12, ''", "JKS, secret"})
  void readingAUsableKeyIsCheap(String type, String text, @TempDir Path dir) throws Exception {
    char[] password = text.toCharArray();
    Path pem =
        Issuer.root("CN=ca", Issuer.FAR_FUTURE)
            .issue(dir.resolve("key"), "CN=a", Issuer.FAR_FUTURE);
    PrivateKey key = PemKeys.read(Files.readString(pem), password);
    KeyStore saved = KeyStore.getInstance(type);
    saved.load(null, null);
    saved.setKeyEntry("key", key, password, new Certificate[] {Issuer.read(pem)});
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    saved.store(file, password);
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(new ByteArrayInputStream(file.toByteArray()), password);

    store = KeyPairs.usable(store, password, warning -> {});

    assertThat(store.getKey("key", password)).isEqualTo(key);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    store.getKey("key", password);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(200_000);
  }

  @ParameterizedTest
  @CsvSource({
    "2001-01-01T00:00:00Z, 2002-01-01T00:00:00Z, has expired",
    "2047-01-01T00:00:00Z, 2048-01-01T00:00:00Z, isn't valid yet"
  })
  void warningSaysWhyACertificateIsNotValid(
      Instant begin, Instant expiry, String reason, @TempDir Path dir) throws Exception {
    char[] password = {};
    Path pem =
        Issuer.root("CN=ca", Issuer.FAR_FUTURE).issue(dir.resolve("key"), "CN=a", begin, expiry);
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    PrivateKey key = PemKeys.read(Files.readString(pem), password);
    store.setKeyEntry("key", key, password, new Certificate[] {Issuer.read(pem)});
    List<String> warnings = new ArrayList<>();

    KeyPairs.usable(store, password, warnings::add);

    assertThat(warnings).singleElement().asString().contains("CN=a " + reason);
  }
}
