package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.cli.common.ExitCode;
import conclave.server.auth.Identities;
import conclave.testkit.ConclaveExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A refusal with NOAUTH names its cause, and asks for credentials only if there are none. */
class DenialTest {
  @RegisterExtension
  static final ConclaveExtension SERVER =
      new ConclaveExtension(
          "protect.root=true",
          "protect.subtrees=true",
          "DigestAuthenticationProvider.superDigest=" + Identities.digest("SHA1", "super:s"));

  @RegisterExtension static final ConclaveExtension UNPROTECTED = new ConclaveExtension();

  @RegisterExtension final Captured captured = new Captured();

  private ConclaveExtension server = SERVER;

  private int run(String line) {
    captured.reset();
    return Main.execute(
        line.replaceFirst(" ", " --server " + server.connectString() + " ").split(" "));
  }

  private void assertDenied(String line, String end) {
    assertThat(run(line)).isEqualTo(ExitCode.REFUSED);
    assertThat(captured.err()).contains("Not permitted on /").endsWith(end + "\n");
  }

  @Test
  void eachCauseIsNamed() {
    assertThat(run("create -p /app/open/deep --auth digest:super:s")).isZero();
    String ann = " --auth digest:ann:a";
    assertDenied(
        "create /other" + ann,
        "protect.root, which admits only administrators, refuses digest:ann.");
    assertDenied("lock" + ann + " /app/lock true", " refuses digest:ann.");
    assertDenied("delete -r /app" + ann, " refuses digest:ann.");
    assertDenied("get /app" + ann, "/app; its ACL refuses digest:ann.");
    assertDenied("create /app/new" + ann, "; the ACL of /app refuses digest:ann.");
    assertDenied("get /app/open/deep" + ann, "; the ACL of its ancestor /app refuses digest:ann.");
    assertDenied(
        "get /app/open",
        "/app requires credentials: use --auth scheme:credentials, or another --profile.");
  }

  @Test
  void anAncestorIsNoCauseWithoutProtectedSubtrees() {
    server = UNPROTECTED;
    assertThat(run("create /kafka x auth::cdrwa --auth digest:ann:a")).isZero();
    assertThat(run("create /kafka/users x auth::cdrwa --auth digest:ann:a")).isZero();

    assertDenied(
        "get /kafka/users --auth digest:bob:b", "/kafka/users; its ACL refuses digest:bob.");
  }
}
