package conclave.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.harness.Directories;
import conclave.harness.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/** A key distribution centre in this process, and a directory with its clients' files. */
record Kdc(SimpleKdcServer server, Path home) implements AutoCloseable {
  static final String REALM = "CONCLAVE.TEST";

  /** The system property for the path of {@link #krb5}. */
  static final String KRB5 = "java.security.krb5.conf";

  /**
   * Starts a key distribution centre.
   *
   * @param principals without their realm; the file {@code keys} contains their keys
   */
  static Kdc start(String... principals) {
    try {
      Path home = Files.createTempDirectory("conclave-kdc");
      int port = FreePorts.next();
      SimpleKdcServer server = new SimpleKdcServer();
      server.setWorkDir(home.toFile());
      server.setKdcRealm(REALM);
      server.setKdcHost("127.0.0.1");
      server.setAllowUdp(false);
      server.setKdcTcpPort(port);
      server.init();
      server.start();
      server.createAndExportPrincipals(
          home.resolve("keys").toFile(),
          Arrays.stream(principals).map(name -> name + "@" + REALM).toArray(String[]::new));
      Files.writeString(
          home.resolve("conclave-krb5.conf"),
          "[libdefaults]\n default_realm = %s\n udp_preference_limit = 1\n[realms]\n %s = {\n  kdc = 127.0.0.1:%d\n }\n"
              .formatted(REALM, REALM, port));
      return new Kdc(server, home);
    } catch (KrbException e) {
      throw new IllegalStateException(e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String file(String name) {
    return home.resolve(name).toString();
  }

  String krb5() {
    return file("conclave-krb5.conf");
  }

  /** A section of a JAAS file that logs in with a principal's keys. */
  String section(String name, String principal) {
    return """
    %s {
      com.sun.security.auth.module.Krb5LoginModule required
      useKeyTab=true keyTab="%s" storeKey=true useTicketCache=false
      principal="%s@%s";
    };
    """
        .formatted(name, file("keys"), principal, REALM);
  }

  /** Writes a JAAS file and returns its path. */
  String jaas(String name, String... sections) {
    try {
      return Files.writeString(home.resolve(name), String.join("", sections), UTF_8).toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      server.stop();
    } catch (KrbException e) {
      throw new IOException(e);
    }
    Directories.delete(home);
  }
}
