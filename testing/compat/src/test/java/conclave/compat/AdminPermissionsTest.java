package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.FreePorts;
import conclave.harness.Http;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The permissions on the root znode for the AdminServer's {@code snapshot} and {@code restore}. */
@Timeout(300)
final class AdminPermissionsTest extends OneServer {
  private static final int PORT = FreePorts.next();

  private static final String DIGEST_OF_ANN = "ann:7RJfAeIvrl4zdj6sS2fXrQHDvHM=";
  private static final String ANN = "digest ann:secret";

  AdminPermissionsTest() {
    super(
        ServerSpec.full()
            .with("admin.enableServer", "true")
            .with("admin.serverAddress", "127.0.0.1")
            .with("admin.serverPort", Integer.toString(PORT))
            .with("protect.snapshots", "true")
            .with("admin.rateLimiterIntervalInMS", "1"));
  }

  @Test
  void snapshotRequiresAllPermissionsOnTheRoot() throws Exception {
    for (int permission = 1; permission < Acl.ALL; permission <<= 1) {
      setRootAcl(new Acl(permission, "digest", DIGEST_OF_ANN));
      assertThat(status(ANN)).as("permission %d alone", permission).isEqualTo(403);
      setRootAcl(new Acl(Acl.ALL & ~permission, "digest", DIGEST_OF_ANN));
      assertThat(status(ANN)).as("all but permission %d", permission).isEqualTo(403);
    }
  }

  @Test
  void permissionsOfSeveralEntriesAreCombined() throws Exception {
    List<Acl> entries = new ArrayList<>();
    for (int permission = 1; permission < Acl.ALL; permission <<= 1) {
      entries.add(new Acl(permission, "digest", DIGEST_OF_ANN));
    }
    setRootAcl(entries.toArray(Acl[]::new));
    assertThat(status(ANN)).isEqualTo(200);
    assertThat(status("digest bob:secret")).isEqualTo(403);
  }

  @Test
  void clientAddressAuthenticatesWithTheIpScheme() throws Exception {
    setRootAcl(new Acl(Acl.ALL, "ip", "127.0.0.1"));
    assertThat(status("ip")).isEqualTo(200);
    setRootAcl(new Acl(Acl.ALL, "ip", "10.1.1.1"));
    assertThat(status("ip")).isEqualTo(403);
    // Ignored, because any client can send this header.
    assertThat(status("ip", "X-Forwarded-For", "10.1.1.1")).isEqualTo(403);
  }

  @Test
  void superuserNeedsNoPermission() throws Exception {
    setRootAcl(new Acl(Acl.ALL, "ip", "10.1.1.1"));
    assertThat(status("digest super:secret")).isEqualTo(200);
  }

  @Test
  void invalidCredentialsAreRefused() throws Exception {
    setRootAcl(new Acl(Acl.ALL, "world", "anyone"));
    for (String claim : List.of("x509", "sasl ann", "ensemble mine", "world anyone")) {
      assertThat(status(claim)).as(claim).isEqualTo(401);
    }
  }

  private void setRootAcl(Acl... entries) throws Exception {
    try (Wire wire = Wire.session(server)) {
      wire.ok(Requests.auth("digest", "super:secret"));
      wire.ok(Requests.setAcl("/", List.of(entries), -1));
    }
  }

  /**
   * Both commands check permissions in the same way. Other tests cover the rest of their answers.
   */
  private static int status(String authorization, String... header) throws Exception {
    Http admin = Http.at(PORT).header("Authorization", authorization);
    for (int i = 0; i < header.length; i += 2) {
      admin = admin.header(header[i], header[i + 1]);
    }
    int snapshot = admin.get("/commands/snapshot?streaming=false").statusCode();
    int restored = admin.post("/commands/restore", "not a snapshot").statusCode();
    assertThat(restored).isEqualTo(snapshot == 200 ? 500 : snapshot);
    return snapshot;
  }
}
