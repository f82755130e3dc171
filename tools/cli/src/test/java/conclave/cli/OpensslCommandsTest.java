package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's commands for an authority of the operator's own. */
@Tag("full")
class OpensslCommandsTest {
  /** Python 3.13 sets this flag of OpenSSL by default. */
  @Test
  void theCertificatesPassStrictVerification(@TempDir Path dir) throws Exception {
    String page = Files.readString(Path.of("../../docs/operate/tls.md"));
    int start = page.indexOf("umask 077");
    String script =
        page.substring(start, page.indexOf("```", start))
            + "openssl verify -x509_strict -purpose sslserver -CAfile ca.pem zk1.example.com.crt";

    Command.Result result = Command.of("bash", "-ec", script).in(dir).run();

    assertThat(result.orFail()).contains("zk1.example.com.crt: OK");
  }
}
