package conclave.cli.rehearsal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * The part of {@link Rehearsal} that gives its ensemble TLS. The handshakes between members load
 * nearly all classes that those of clients need. The JDK's keytool issues the certificate, because
 * Bouncy Castle isn't on a server's class path.
 */
final class RehearsalTls {
  private static final String PASSWORD = "rehearsal";

  private RehearsalTls() {}

  /** Returns the lines for {@code zoo.cfg}; none after a failure, which is only reported. */
  static String settings(Path directory) throws InterruptedException {
    try {
      Path file = directory.resolve("keys.p12");
      generate(file, "-alias ca -dname CN=ca -ext bc:c");
      generate(file, "-alias member -dname CN=member -ext san=ip:127.0.0.1 -signer ca");
      KeyStore keys = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
      Path member =
          Files.writeString(
              directory.resolve("member.pem"),
              pem("PRIVATE KEY", keys.getKey("member", PASSWORD.toCharArray()).getEncoded())
                  + pem(keys.getCertificate("member")));
      Path authority =
          Files.writeString(directory.resolve("ca.pem"), pem(keys.getCertificate("ca")));
      return """
      sslQuorum=true
      ssl.quorum.keyStore.location=%1$s
      ssl.quorum.trustStore.location=%2$s
      client.portUnification=true
      ssl.keyStore.location=%1$s
      ssl.trustStore.location=%2$s
      """
          .formatted(member, authority);
    } catch (IOException | GeneralSecurityException e) {
      System.err.println("The ensemble runs without TLS: " + e);
      return "";
    }
  }

  private static void generate(Path store, String options)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:-UsePerfData"));
    command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1"));
    command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
    command.addAll(List.of(options.split(" ")));
    int exitCode = new ProcessBuilder(command).inheritIO().start().waitFor();
    if (exitCode != 0) {
      throw new IOException("keytool has ended with code " + exitCode);
    }
  }

  private static String pem(Certificate certificate) throws GeneralSecurityException {
    return pem("CERTIFICATE", certificate.getEncoded());
  }

  private static String pem(String type, byte[] content) {
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
        .formatted(type, Base64.getMimeEncoder().encodeToString(content));
  }
}
