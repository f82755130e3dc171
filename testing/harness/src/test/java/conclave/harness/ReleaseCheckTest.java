package conclave.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code .ci/release} in a small repository, with substitutes for Maven and the installers.
 */
@Tag("full")
class ReleaseCheckTest {
  private static final Path CI = Path.of("../../.ci").toAbsolutePath();

  private static final String REPOSITORY =
      """
      git init -q && git commit -q --allow-empty -m release
      compat=testing/compat/src/test/java/conclave/compat
      mkdir -p $compat && git rev-parse HEAD >$compat/ReleaseBuild.java
      cp -R "$CI_FOLDER"/{release,launcher} .ci
      for name in run install-etcd install-node install-promtool; do ln -s /bin/true .ci/$name; done
      chmod +x mvn && echo target >.gitignore
      git add . && git commit -q -m next
      """;

  private static final String MAVEN =
      """
      #!/bin/bash
      work=$PWD/target/release-check
      echo "$JUNIT" >"$work/junit"
      [[ $* == *dryRun* ]] || exit 0
      cd testing/compat && "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -cp "$JUNIT:$work/classes" Sample
      """;

  private static final String SAMPLE =
      """
      import org.junit.jupiter.api.*;
      import org.junit.platform.engine.discovery.*;
      import org.junit.platform.launcher.core.*;

      @Tag("slow")
      abstract class Base {
        @Test void upgrades() {}
      }

      class Sample extends Base {
        final boolean isRepaired = System.getenv("REPAIRED") != null;

        @RepeatedTest(2) void fails(RepetitionInfo info) {
          Assertions.assertTrue(isRepaired || info.getCurrentRepetition() == 1);
        }

        @RepeatedTest(2) void skips(RepetitionInfo info) {
          Assumptions.assumeTrue(isRepaired || info.getCurrentRepetition() == 1);
        }

        @Test @Tag("alone") void timing() {}

        public static void main(String[] args) {
          System.setProperty("junit.platform.execution.dryRun.enabled", "true");
          LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
              .selectors(DiscoverySelectors.selectClass(Sample.class)).build());
        }
      }
      """;

  @TempDir Path dir;

  private Command.Result shell(String script) {
    return Command.of("bash", "-ec", script)
        .in(dir)
        .withoutVariables("GIT_.*")
        .variable("GIT_CONFIG_GLOBAL", dir.resolve("gitconfig"))
        .variable("PATH", dir + ":" + System.getenv("PATH"))
        .variable("CI_FOLDER", CI)
        .variable("JAVA_HOME", System.getProperty("java.home"))
        .variable("JUNIT", System.getProperty("java.class.path"))
        .runMerged();
  }

  @Test
  void theScriptsPassTheLinter() {
    Command.of("sh", "-c", "shellcheck run release soak install-*").in(CI).runMerged().orFail();
  }

  @Test
  void testsRunUntilAllHavePassedOnCommitsThatCount() throws IOException {
    Files.writeString(
        Files.createDirectories(dir.resolve(".ci/launcher")).resolve("Sample.java"), SAMPLE);
    Files.writeString(dir.resolve("mvn"), MAVEN);
    Files.writeString(dir.resolve("gitconfig"), "[user]\nname=test\nemail=test@localhost\n");
    shell(REPOSITORY).orFail();

    assertThat(shell(".ci/release --minutes 0").expect(1)).contains("0 of 4");
    assertThat(shell(".ci/release").expect(1))
        .containsSubsequence("#upgrades passed", "#fails failed", "#skips skipped", "--alone")
        .doesNotContain("Building");
    assertThat(shell(".ci/release --status").expect(1).lines())
        .containsExactly(
            "failed     Sample#fails",
            "skipped    Sample#skips",
            "missing    Sample#timing",
            "1 of 4 slow tests have passed.");
    checkContinuation();
    checkBadMerges();
    checkWhichResultsCount();
    assertThat(shell("REPAIRED=1 .ci/release --jobs 3 --alone").orFail()).contains("4 of 4");
  }

  private void checkContinuation() {
    shell("sed -i s/skipped/unfinished/ .ci/*.txt; git add .; git commit -m results").orFail();
    assertThat(shell("REPAIRED=1 .ci/release --alone").orFail())
        .containsSubsequence("#timing passed", "#skips passed", "#fails passed", "4 of 4")
        .doesNotContain("Building", "#upgrades");
    Path tests = dir.resolve("target/release-check/tests");
    assertThat(tests.resolve("Sample#skips/log")).content().contains("SKIPPED repetition 1");
    assertThat(tests.resolve("Sample#fails/log")).content().doesNotContain("SKIPPED");
  }

  private void checkBadMerges() {
    shell("cp .ci/*.txt target").orFail();
    assertThat(shell("sed -i /fails/p .ci/*.txt; .ci/release --status").expect(2))
        .contains("one line for each test");
    assertThat(shell("sed -i /fails/d .ci/*.txt; .ci/release --status").expect(1))
        .contains("the list was edited");
    shell("cp target/*.txt .ci").orFail();
  }

  private void checkWhichResultsCount() {
    shell(".ci/release --status").orFail();
    assertThat(shell(".ci/release --status --since HEAD").expect(1))
        .contains("#upgrades", "3 of 4");
    shell("git rev-parse HEAD >>$(find testing -name ReleaseBuild.java)").orFail();
    assertThat(shell(".ci/release").expect(2)).contains("uncommitted changes");
    assertThat(shell("git commit -qam next; .ci/release --status").expect(1))
        .contains("0 of 4", "the list may lack tests");
  }
}
