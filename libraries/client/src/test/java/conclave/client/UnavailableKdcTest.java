package conclave.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import javax.security.auth.spi.LoginModule;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The JDK's Kerberos login module, with a key distribution centre (KDC) that the test plays. */
@Timeout(300)
class UnavailableKdcTest {
  private static final String KRB5 = "java.security.krb5.conf";
  private static final String REALM = "CONCLAVE.TEST";
  private static final int KDC_ERR_C_PRINCIPAL_UNKNOWN = 6;
  private static final int KDC_ERR_SVC_UNAVAILABLE = 29;

  private ServerSocket kdc;
  private Path krb5;

  enum Outage {
    SILENCE,
    SILENCE_WITHIN_THE_REPLY,
    CLOSED_CONNECTION,
    SERVICE_UNAVAILABLE
  }

  /** Gives the Kerberos module a password. */
  public static final class Password implements LoginModule {
    @Override
    @SuppressWarnings("unchecked") // Modules share their state by writing into this map.
    public void initialize(
        Subject subject, CallbackHandler handler, Map<String, ?> state, Map<String, ?> options) {
      Map<String, Object> shared = (Map<String, Object>) state;
      shared.put("javax.security.auth.login.name", "ann@" + REALM);
      shared.put("javax.security.auth.login.password", "secret".toCharArray());
    }

    @Override
    public boolean login() {
      return true;
    }

    @Override
    public boolean commit() {
      return true;
    }

    @Override
    public boolean abort() {
      return true;
    }

    @Override
    public boolean logout() {
      return true;
    }
  }

  @BeforeEach
  void configure(@TempDir Path directory) throws IOException {
    kdc = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    kdc.setSoTimeout(ScriptedServer.TIMEOUT_MS);
    krb5 = directory.resolve("krb5.conf");
    System.setProperty(KRB5, krb5.toString());
    Configuration.setConfiguration(
        new Configuration() {
          @Override
          public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
            return new AppConfigurationEntry[] {
              new AppConfigurationEntry(
                  Password.class.getName(), LoginModuleControlFlag.REQUIRED, Map.of()),
              new AppConfigurationEntry(
                  "com.sun.security.auth.module.Krb5LoginModule",
                  LoginModuleControlFlag.REQUIRED,
                  Map.of("useFirstPass", "true", "refreshKrb5Config", "true"))
            };
          }
        });
  }

  /** Sets the time for which the next logins wait for the KDC. */
  private void setKdcTimeoutMs(int timeoutMs) throws IOException {
    Files.writeString(
        krb5,
        """
        [libdefaults]
        default_realm = %1$s
        dns_lookup_kdc = false
        udp_preference_limit = 1
        [realms]
        %1$s = {
          kdc = 127.0.0.1:%2$d
          kdc_timeout = %3$d
          max_retries = 1
        }
        """
            .formatted(REALM, kdc.getLocalPort(), timeoutMs));
  }

  @AfterEach
  void restore() throws IOException {
    Configuration.setConfiguration(null);
    System.clearProperty(KRB5);
    kdc.close();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void outageIsRetriedAndRefusalEndsTheClient(Outage outage) throws Exception {
    boolean timesOut = outage == Outage.SILENCE || outage == Outage.SILENCE_WITHIN_THE_REPLY;
    setKdcTimeoutMs(timesOut ? 500 : ScriptedServer.TIMEOUT_MS);
    try (ScriptedServer server = new ScriptedServer()) {
      CompletableFuture<ConclaveClient> client =
          ConclaveClient.connect(
              server.address(),
              ClientOptions.defaults()
                  .withConnectTimeoutMs(ScriptedServer.TIMEOUT_MS)
                  .withFirstConnectWithinMs(300_000)
                  .withSasl(new SaslOptions.Kerberos("Client", "zookeeper", "localhost")));
      try (ScriptedServer.Peer first = server.acceptSession(ScriptedServer.TIMEOUT_MS);
          Socket request = acceptRequest()) {
        switch (outage) {
          case SILENCE -> {}
          case SILENCE_WITHIN_THE_REPLY -> request.getOutputStream().write(new byte[] {0, 0, 1, 0});
          case CLOSED_CONNECTION -> request.shutdownOutput();
          case SERVICE_UNAVAILABLE -> answer(request, KDC_ERR_SVC_UNAVAILABLE);
        }
        assertThat(first.isAtEnd()).isTrue();
      }
      assertThat(client).isNotDone();
      setKdcTimeoutMs(ScriptedServer.TIMEOUT_MS);
      try (ScriptedServer.Peer second = server.acceptSession(ScriptedServer.TIMEOUT_MS)) {
        refuseAllRequests();
        assertThatThrownBy(() -> client.get(60, TimeUnit.SECONDS))
            .hasMessageContaining("AUTH_FAILED");
        assertThat(second.isAtEnd()).isTrue();
      }
    }
  }

  private Socket acceptRequest() throws IOException {
    Socket socket = kdc.accept();
    DataInputStream in = new DataInputStream(socket.getInputStream());
    in.readNBytes(in.readInt());
    return socket;
  }

  /** The JDK repeats a refused request without its options. */
  private void refuseAllRequests() {
    Thread refusing =
        new Thread(() -> {
          while (!kdc.isClosed()) {
            try (Socket request = acceptRequest()) {
              answer(request, KDC_ERR_C_PRINCIPAL_UNKNOWN);
            } catch (IOException e) {
              return;
            }
          }
        });
    refusing.setDaemon(true);
    refusing.start();
  }

  /** Sends a KRB-ERROR (RFC 4120, section 5.9.1). */
  private static void answer(Socket request, int errorCode) throws IOException {
    byte[] service =
        der(0x30, der(0xa0, integer(2)), der(0xa1, der(0x30, text("krbtgt"), text(REALM))));
    byte[] error =
        der(
            0x7e,
            der(
                0x30,
                der(0xa0, integer(5)),
                der(0xa1, integer(30)),
                der(0xa4, der(0x18, "20200101000000Z".getBytes(US_ASCII))),
                der(0xa5, integer(0)),
                der(0xa6, integer(errorCode)),
                der(0xa9, text(REALM)),
                der(0xaa, service)));
    DataOutputStream out = new DataOutputStream(request.getOutputStream());
    out.writeInt(error.length);
    out.write(error);
  }

  private static byte[] integer(int small) {
    return der(0x02, new byte[] {(byte) small});
  }

  private static byte[] text(String text) {
    return der(0x1b, text.getBytes(US_ASCII));
  }

  /** Encodes a value of less than 128 bytes. */
  private static byte[] der(int tag, byte[]... parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    out.write(0);
    for (byte[] part : parts) {
      out.writeBytes(part);
    }
    byte[] encoded = out.toByteArray();
    encoded[1] = (byte) (encoded.length - 2);
    return encoded;
  }
}
