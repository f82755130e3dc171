package conclave.harness;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Uses the JDK's keytool to create key stores with self-signed certificates, and converts them to
 * other types.
 */
public final class Certificates {

  public static final String PASSWORD = "change-it";

  /** The stores that keytool has made, by name and alternative name. Each run starts a JVM. */
  private static final Map<List<String>, byte[]> STORES = new ConcurrentHashMap<>();

  private Certificates() {}

  /**
   * Creates a PKCS12 store with one key; the alternative name may be empty. Equal names get the
   * same key.
   */
  public static Path keyStore(Path file, String name, String alternativeName)
      throws IOException, InterruptedException {
    List<String> names = List.of(name, alternativeName);
    byte[] made = STORES.get(names);
    if (made != null) {
      return Files.write(file, made);
    }
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-genkeypair",
                "-alias",
                "key",
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-validity",
                "2",
                "-dname",
                name,
                "-storetype",
                "PKCS12",
                "-keystore",
                file.toString(),
                "-storepass",
                PASSWORD));
    if (!alternativeName.isEmpty()) {
      arguments.addAll(List.of("-ext", "SAN=" + alternativeName));
    }
    keytool(arguments);
    STORES.put(names, Files.readAllBytes(file));
    return file;
  }

  private static void keytool(List<String> arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    // Saves start-up time: keytool ends before the second compiler is useful.
    command.add("-J-XX:TieredStopAtLevel=1");
    command.add("-J-XX:+UseSerialGC");
    // By default, each use of the store hashes its password 30,000 times.
    for (String count : List.of("keyPbe", "certPbe", "mac")) {
      command.add("-J-Dkeystore.pkcs12." + count + "IterationCount=1");
    }
    command.addAll(arguments);
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(output);
    }
  }

  public static KeyStore load(Path pkcs12) throws IOException, GeneralSecurityException {
    try (InputStream in = Files.newInputStream(pkcs12)) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(in, PASSWORD.toCharArray());
      return store;
    }
  }

  /** Creates a store that trusts the certificates of other stores. */
  public static Path trusting(Path file, String type, Path... others)
      throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(type);
    trusted.load(null, null);
    for (Path other : others) {
      trusted.setCertificateEntry(
          other.getFileName().toString(), load(other).getCertificate("key"));
    }
    write(trusted, file);
    return file;
  }

  public static Path toJks(Path pkcs12, Path file) throws IOException, GeneralSecurityException {
    KeyStore source = load(pkcs12);
    KeyStore jks = KeyStore.getInstance("JKS");
    jks.load(null, null);
    char[] password = PASSWORD.toCharArray();
    jks.setKeyEntry(
        "key", source.getKey("key", password), password, source.getCertificateChain("key"));
    write(jks, file);
    return file;
  }

  /** Writes key and certificate to one file, as operators do. */
  public static Path toPem(Path pkcs12, Path file) throws IOException, GeneralSecurityException {
    KeyStore source = load(pkcs12);
    String key = pem("PRIVATE KEY", source.getKey("key", PASSWORD.toCharArray()).getEncoded());
    return Files.writeString(file, "# made by a test\n" + key + certificatePem(source));
  }

  public static Path toPemCertificate(Path pkcs12, Path file)
      throws IOException, GeneralSecurityException {
    return Files.writeString(file, "# made by a test\n" + certificatePem(load(pkcs12)));
  }

  private static String certificatePem(KeyStore store) throws GeneralSecurityException {
    Certificate certificate = store.getCertificate("key");
    return pem("CERTIFICATE", certificate.getEncoded());
  }

  private static String pem(String kind, byte[] content) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + kind + "-----\n" + lines + "\n-----END " + kind + "-----\n";
  }

  private static void write(KeyStore store, Path file)
      throws IOException, GeneralSecurityException {
    try (var out = Files.newOutputStream(file)) {
      store.store(out, PASSWORD.toCharArray());
    }
  }
}
