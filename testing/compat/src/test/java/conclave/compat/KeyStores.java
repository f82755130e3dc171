package conclave.compat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Uses the JDK's keytool to create key stores with self-signed certificates. */
final class KeyStores {
  static final String PASSWORD = "change-it";

  private KeyStores() {}

  /**
   * Creates a PKCS12 store with one key.
   *
   * @param alternativeNames as keytool expects them, for example {@code
   *     ip:127.0.0.1,dns:localhost}; may be empty
   */
  static Path keyStore(Path file, String name, String alternativeNames) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-genkeypair",
                "-alias",
                "key",
                "-keyalg",
                "RSA",
                "-validity",
                "2",
                "-dname",
                name));
    if (!alternativeNames.isEmpty()) {
      arguments.addAll(List.of("-ext", "SAN=" + alternativeNames));
    }
    keytool(file, arguments);
    return file;
  }

  /** Creates a PKCS12 store that trusts the certificates of the given key stores. */
  static Path trusting(Path file, Path... keyStores) {
    for (Path keyStore : keyStores) {
      Path certificate = file.resolveSibling(keyStore.getFileName() + ".cer");
      keytool(keyStore, List.of("-exportcert", "-alias", "key", "-file", certificate.toString()));
      keytool(
          file,
          List.of(
              "-importcert",
              "-noprompt",
              "-alias",
              keyStore.getFileName().toString(),
              "-file",
              certificate.toString()));
    }
    return file;
  }

  private static void keytool(Path store, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    // Saves start-up time: keytool ends before the second compiler is useful.
    command.add("-J-XX:TieredStopAtLevel=1");
    command.addAll(arguments);
    command.addAll(
        List.of("-storetype", "PKCS12", "-keystore", store.toString(), "-storepass", PASSWORD));
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IllegalStateException(output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
