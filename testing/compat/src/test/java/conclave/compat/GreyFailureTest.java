package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Jvm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Members that fail without dying, as real processes with the default settings. Each fault runs in
 * its own network and mount namespaces, which needs root. {@code -Dconclave.compat.faults=REGEX}
 * selects faults.
 */
@Tag("slow")
final class GreyFailureTest {
  @ParameterizedTest
  @EnumSource
  void noLockHasTwoHoldersAndHealthyClientsLoseNothing(
      GreyScenario.Fault fault, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path home)
      throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "namespaces and mounts need root");
    assumeTrue(fault.name().matches(System.getProperty("conclave.compat.faults", ".*")));
    List<String> command = new ArrayList<>(List.of("unshare", "--net", "--mount"));
    command.addAll(
        Jvm.shortLived(
            "-Djdk.net.hosts.file=/dev/null", "-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(GreyScenario.class.getName(), fault.name(), home.toString()));
    ChildProcess scenario = new ChildProcess(home.resolve("scenario.log"));
    scenario.start(new ProcessBuilder(command));
    try {
      Await.until("the end of " + scenario, 500_000, () -> !scenario.alive());
    } finally {
      // SIGKILL for its children would leave a volume frozen.
      scenario.terminate();
    }
    scenario
        .log()
        .lines()
        .filter(line -> line.startsWith(fault.name()))
        .forEach(System.out::println);
    assertThat(scenario.awaitEnd()).as(scenario.tail(30)).isZero();
  }
}
