package conclave.compat;

import static conclave.compat.Requests.auth;
import static conclave.compat.Requests.create;
import static conclave.compat.Requests.getData;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A server ignores some invalid values and uses safe ones instead. */
final class ConfigurationTest extends OneServer {
  private static final int NO_AUTH = -102;
  private static final int INVALID_ACL = -114;
  private static final int AUTH_FAILED = -115;

  ConfigurationTest() {
    super(
        ServerSpec.standard()
            .with("authProvider.1", "com.example.NoSuchProvider")
            .with("clientTcpKeepAlive", "on")
            .with("commitLogCount", "few")
            .with("forceSync", "false")
            .with("globalOutstandingLimit", "")
            .with("leaderServes", "No")
            .with("maxClientCnxns", "-1")
            .with("maxCnxns", "-1")
            .with("preAllocSize", "64M")
            .with("serializeLastProcessedZxid.enabled", "1")
            .with("skipACL", "true")
            .with("snapCount", "many")
            .with("snapshot.compression.method", "zip")
            .with("snapshot.trust.empty", "yes")
            .property("jute.maxbuffer", "4M"));
  }

  @Test
  void onlyYesDisablesAccessChecks() throws IOException {
    Wire wire = session();
    wire.ok(create(Requests.CREATE, root + "/closed", new byte[0], Acl.world(Acl.ADMIN), 0));
    assertThat(wire.call(getData(root + "/closed", false)).err()).isEqualTo(NO_AUTH);
  }

  @Test
  void schemeOfAMissingClassPermitsNothing() throws IOException {
    Wire wire = session();
    List<Acl> mine = List.of(new Acl(Acl.ALL, "mine", "ann"));
    assertThat(wire.call(create(Requests.CREATE, root + "/x", new byte[0], mine, 0)).err())
        .isEqualTo(INVALID_ACL);
    assertThat(wire.call(auth("mine", "ann")).err()).isEqualTo(AUTH_FAILED);
    assertThat(wire.closedByServer()).isTrue();
  }
}
