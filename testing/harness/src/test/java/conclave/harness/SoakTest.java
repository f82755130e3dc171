package conclave.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/soak} in a small repository, with a substitute for the simulator. */
@Tag("full")
class SoakTest {
  private static final String REPOSITORY =
      """
      git init -q && mkdir -p .ci core/a/src/{main,test} && touch core/a/src/{main,test}/A
      cp "$SOAK" .ci && chmod +x bin/conclave && echo target >.gitignore
      git add . && git commit -q -m first
      """;

  /** {@code SimulateCommandTest} checks that the real command prints these lines. */
  private static final String CONCLAVE =
      """
      #!/bin/bash
      summary() { echo "$1 of 1200 seeds kept all guarantees (from seed $2 on): 1,000.5 simulated hours, 9 a minute, 7 events."; }
      case ${FAULT:-}:$* in
        *--version) ;;
        violation:*--shrink*) echo '  1 of 9 faults are enough to cause the failure:'; exit 1 ;;
        violation:*--seeds*) echo 'seed 77: a write is lost'; summary 1199 "$3"; exit 1 ;;
        crash:*--seeds*) echo 'internal error in the simulation of seed 78'; exit 70 ;;
        hang:*--seeds*)
          trap '' TERM; echo "$3" >target/first
          echo '5 of 1,000,000 seeds: 0.5 simulated hours, 9 a minute, 0 failed.'; exec tail -f /dev/null ;;
        interrupt:*--seeds*)
          trap 'summary 1200 "$3"; kill $!; exit 143' TERM
          tail -f /dev/null & kill "$(<target/pid)"; wait ;;
        :*--seeds*) summary 1200 "$3"; exit 143 ;;
        :*) ;;
        *) exit 1 ;;
      esac
      """;

  @TempDir Path dir;

  @BeforeEach
  void createRepository() throws IOException {
    Files.writeString(Files.createDirectories(dir.resolve("bin")).resolve("conclave"), CONCLAVE);
    Files.writeString(dir.resolve("gitconfig"), "[user]\nname=test\nemail=test@localhost\n");
    shell(REPOSITORY).orFail();
  }

  private Command.Result shell(String script) {
    return Command.of("bash", "-ec", script)
        .in(dir)
        .withoutVariables("GIT_.*")
        .variable("GIT_CONFIG_GLOBAL", dir.resolve("gitconfig"))
        .variable("SOAK", Path.of("../../.ci/soak").toAbsolutePath())
        .runMerged();
  }

  @Test
  void totalsContinueInAnotherCloneUntilTheCoreChanges() {
    assertThat(shell(".ci/soak --minutes 6").orFail())
        .contains("2400 seeds, 2001.0 simulated hours, 0 failures");
    shell("echo >core/a/src/test/A; git add .; git commit -m totals").orFail();
    assertThat(shell("git clone -q . target/b; target/b/.ci/soak --minutes 1").orFail())
        .contains("3600 seeds");

    assertThat(shell("echo >core/a/src/main/A; .ci/soak").expect(2)).contains("uncommitted");
    assertThat(shell("git commit -qam rule; .ci/soak --status").expect(1)).contains(" 0 seeds");
  }

  @Test
  void aReleaseNeedsAnHourAndNoFailingSeed() {
    shell(".ci/soak --minutes 1").orFail();
    shell(".ci/soak --status").expect(1);
    shell("sed -i -E '2s/ [0-9]+/ 3600/' .ci/*.txt; .ci/soak --status").orFail();

    assertThat(shell("FAULT=violation .ci/soak --minutes 1").expect(1))
        .containsSubsequence("a write is lost", "1 of 9 faults", "1 failures", "--seed 77");
    shell(".ci/soak --status").expect(1);
    assertThat(shell("FAULT=violation .ci/soak --minutes 0").expect(1)).contains("--seed 77");
    assertThat(shell(".ci/soak --minutes 0").orFail()).contains("Seed 77 passes", "1 failures");
    shell(".ci/soak --status").orFail();
  }

  @Test
  void aFailingSeedOutlastsAChangeOfTheCore() {
    shell("FAULT=violation .ci/soak --minutes 1").expect(1);
    assertThat(shell("echo >core/a/src/main/A; git commit -qam rule; .ci/soak --status").expect(1))
        .contains("--seed 77");
  }

  @Test
  void aSimulationThatCrashesOrHangsIsAFailure() throws IOException {
    assertThat(shell("FAULT=crash .ci/soak --minutes 1").expect(1)).contains("--seed 78");
    String output =
        shell("FAULT=hang CONCLAVE_PIECE_SECONDS=2 CONCLAVE_HUNG_SECONDS=1 .ci/soak --minutes 1")
            .expect(1);
    long first = Long.parseLong(Files.readString(dir.resolve("target/first")).strip());
    assertThat(output).contains("--seed " + (first + 5), "2 failures");
  }

  @Test
  void aSignalKeepsTheSeedsOfTheCurrentPiece() {
    assertThat(shell("mkdir target; echo $$ >target/pid; FAULT=interrupt exec .ci/soak").orFail())
        .contains(" 1200 seeds");
  }

  @Test
  void aBadlyMergedFileIsRefused() {
    assertThat(shell(".ci/soak --minutes 1; sed -i 2p .ci/*.txt; .ci/soak --status").expect(2))
        .contains("needs one line");
  }
}
