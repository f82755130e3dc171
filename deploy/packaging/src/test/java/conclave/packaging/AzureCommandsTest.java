package conclave.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Azurite;
import conclave.harness.Certificates;
import conclave.harness.ChildServer;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.TokenEndpoint;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The archive's commands in a pod with a workload identity, against Azurite. */
@Tag("full")
class AzureCommandsTest {
  private static final String REPOSITORY = Azurite.CONTAINER + "/zk";

  @TempDir Path dir;

  private Command conclave() {
    return Command.of(Path.of(System.getProperty("conclave.unpacked"), "bin/conclave"))
        .in(dir)
        .withoutVariables("AZURE_.*|ZOO.*|.*JVM.*|ZK_.*")
        .variable("CONCLAVE_ARCHIVE", "off")
        .variable("HOME", dir);
  }

  @Test
  void aServerIsBackedUpAndRestored() throws Exception {
    try (Azurite azurite = new Azurite(dir);
        TokenEndpoint tokens = new TokenEndpoint(dir, azurite.keyStore());
        ChildServer server = new ChildServer(dir.resolve("server"), FreePorts.next())) {
      Path config =
          server.writeConfig(List.of("clientPortAddress=127.0.0.1", "admin.enableServer=false"));
      server.start(conclave().with("server", config));
      server.awaitServing();
      conclave().with("create", "/app", "value", "--server", server.connectString()).run().orFail();
      server.stop();
      Path trust = Certificates.trusting(dir.resolve("trust.jks"), "JKS", azurite.keyStore());
      Command pod =
          conclave()
              .variables(tokens.variables())
              .variable("JVMFLAGS", "-XX:TieredStopAtLevel=1 -Djavax.net.ssl.trustStore=" + trust);
      List<String> repository = List.of(REPOSITORY, "--azure-endpoint", azurite.endpoint());

      pod.with("backup", "create", server.dataDirectory(), repository).run().orFail();
      Files.move(server.dataDirectory(), dir.resolve("lost"));
      assertThat(pod.with("restore", repository, "--config", config).run().orFail())
          .contains("Restored.");

      tokens.refuseWith(401);
      Command get = pod.with("get", "/app", "--at", "latest", "--from", repository);
      assertThat(get.variable("CONCLAVE_LOG_LEVEL", "TRACE").with("--debug").runMerged().expect(3))
          .contains("refuses the pod's identity")
          .doesNotContain("eyJ");
      Command withoutMsal =
          get.withoutVariables("AZURE_.*")
              .variable("AZURE_STORAGE_SAS_TOKEN", Azurite.sas(Duration.ofHours(1)));
      assertThat(withoutMsal.run().orFail()).startsWith("value");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "server, azure://a/b, false",
    "container, s3://a, false",
    "container, azure://a/b, true"
  })
  void aServerHasMicrosoftsLibraryOnlyToRestore(String command, String source, boolean hasIt) {
    String properties =
        conclave()
            .with(command)
            .variable("AZURE_FEDERATED_TOKEN_FILE", "token")
            .variable("CONCLAVE_RESTORE", source)
            .variable("JVMFLAGS", "-XshowSettings:properties --dry-run")
            .runMerged()
            .orFail();
    assertThat(properties).contains("conclave-backup");
    assertThat(properties.contains("msal4j")).isEqualTo(hasIt);
  }
}
