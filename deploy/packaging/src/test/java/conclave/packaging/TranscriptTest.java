package conclave.packaging;

import static conclave.packaging.ShownOutput.OMISSION;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.packaging.Transcript.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how transcripts are compared with output, and the form of those in the manual. */
class TranscriptTest {
  private static final int MIN_CUT_LINE_COLUMNS = 80;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          at 2027-01-02T13:04:50.018Z.         | at 2031-11-30T01:00:00Z.
          built on 2027-01-02 12:59 UTC        | built on 2028-02-03 00:01 UTC
          13:21:13  Server 1 leads             | 09:00:59  Server 1 leads
          report-20270102T130626Z.zip          | report-20280304T000000Z.zip
          No leader for 93 ms.                 | No leader for 1.2 s.
          took = 2.745506548s                  | took = 870.1µs
          1 full backup, 519 B                 | 1 full backup, 1.1 KiB
          session 0x1a2d6836bdd0000            | session 0x2f
          Ensemble id c102c170c080d7c7.        | Ensemble id 0412343123693919.
          added to cluster         6a6e3467    | added to cluster c102c170c080d7c7
          Ctrl-C, or kill 138                  | Ctrl-C, or kill 7
          --join j1-755e09b8fd3b1bb5-1-449d    | --join j1-07ed6e694260cc67-1-82c0
          epoch 1; New epoch: 1004             | epoch 12; New epoch: 1001
          leader  0x100000001  1      0        | leader  0x3ea00000001  1002   0
          10.0.0.7:47386 getChildren           | 10.0.0.7:35092 getChildren
          3.9.6-conclave-0.6.0-SNAPSHOT  1     | 3.9.6-conclave-1.0.0  1
          AGO  SERVER                          | '  AGO     SERVER'
          Start it. …                          | Start it. It has no vote.
          """)
  void acceptsWhatVariesBetweenRuns(String shown, String printed) {
    assertThat(shown("", shown).matches(0, shown)).isTrue();
    assertThat(shown("", shown).matches(0, printed)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          epoch 1; 3 of 3 voters are up.  | epoch 1; 2 of 3 voters are up.
          1 full backup, 519 B            | 2 full backup, 519 B
          releases 2 sessions             | releases 3 sessions
          219.6 KiB  2,006  /             | 219.6 KiB  2,007  /
          leader  0x1  1  0               | leader  0x1  1  5
          leader  0x1  1  0               | follower  0x1  1  0
          Leader zk3:2181                 | Leader zk2:2181
          Leader zk3:2181                 | Leader zk3:2281
          10.0.0.7:47386                  | 10.0.0.8:47386
          Server 2 is removed.            | Server 3 is removed.
          waited for 93 ms                | waited for 93 B
          Ensemble id c102c170c080d7c7.   | Ensemble id null.
          3.9.6-conclave-0.6.0            | 3.9.6
          Verdict: ok.                    | Verdict: ok!
          Verdict: ok.                    | Verdict: ok. Or not.
          Start it. …                     | Stop it. It has no vote.
          Server … leads.                 | Server 1 leads.
          1                               | 0
          """)
  void refusesOtherCountsAndWords(String shown, String printed) {
    assertThat(shown("", shown).matches(0, shown)).isTrue();
    assertThat(shown("", shown).matches(0, printed)).isFalse();
  }

  @Test
  void linesAreLeftOutOnlyWhereThePageSaysSo() {
    ShownOutput shown = shown("", "a", OMISSION, "b");

    assertThat(List.of("a\nb", "a\nx\ny\nb\n")).allMatch(output -> shown.matches(0, output));
    assertThat(List.of("a", "b\na", "a\nxb", "x\na\nb", "a\nb\nx"))
        .noneMatch(output -> shown.matches(0, output));
  }

  @Test
  void aCommandMayFailOnlyIfThePageShowsItsOutput() {
    assertThat(shown("").matches(0, "")).isTrue();
    assertThat(shown("").matches(1, "")).isFalse();
    assertThat(shown("", OMISSION).matches(0, "Done")).isTrue();
    assertThat(shown("", OMISSION).matches(1, "Refused")).isFalse();
    assertThat(shown("", "Refused").matches(1, "Refused")).isTrue();
  }

  @Test
  void aCommentMarksTextThatVaries() {
    ShownOutput shown = shown("<!-- varies: zk2|zk3 -->", "zk3 leads epoch 1");

    assertThat(shown.matches(0, "zk2 leads epoch 2")).isTrue();
    assertThat(shown.matches(0, "zk1 leads epoch 1")).isFalse();
    assertThat(shown.matches(0, "zk2")).isFalse();
  }

  @Test
  void aCommentMarksTextThatMustNotVary() {
    ShownOutput shown = shown("<!-- exact: 64 MiB -->", "1 MiB of 64 MiB");

    assertThat(shown.matches(0, "2 MiB of 64 MiB")).isTrue();
    assertThat(shown.matches(0, "1 MiB of 32 MiB")).isFalse();
  }

  @Test
  void aCommentAllowsFurtherLines() {
    ShownOutput shown = shown("<!-- may add: note .* -->", "a", "b");

    assertThat(shown.matches(0, "note 1\na\nnote 2\nb\nnote 3\nnote 4")).isTrue();
    assertThat(shown.matches(0, "a\nb\nwarning 1")).isFalse();
    assertThat(shown.matches(0, "a\nnote 1")).isFalse();
  }

  @Test
  void commentsApplyOnlyToTheNextBlock() {
    List<Step> steps =
        Transcript.read("<!-- varies: \\d -->\n<!-- may add: x -->\n" + block("1") + block("1"));

    assertThat(steps.get(0).shown().matches(0, "2\nx")).isTrue();
    assertThat(List.of("2", "1\nx")).noneMatch(output -> steps.get(1).shown().matches(0, output));
  }

  @Test
  void aCommandThatKeepsRunningMustPrintTheLinesInOrder() {
    Pattern progress = shown("", "at 0x1", "ready").progress();

    assertThat("x\nat 0x2f\ny\nready\nz").containsPattern(progress);
    assertThat("ready\nat 0x1\n").doesNotContainPattern(progress);
    assertThat("at 0x1\nnot ready\n").doesNotContainPattern(progress);
  }

  @Test
  void pagesLeaveOutOnlyWholeLinesAndTheEndsOfLongOnes() throws IOException {
    String allowed = "[^…]*|…|[^…]{" + MIN_CUT_LINE_COLUMNS + ",}…";

    assertThat(stepsOfAllPages().stream().flatMap(step -> step.shown().lines().stream()))
        .isNotEmpty()
        .filteredOn(line -> !line.matches(allowed))
        .isEmpty();
  }

  /** Finds a faulty expression in a comment without running the page. */
  @Test
  void pagesAcceptTheirOwnOutput() throws IOException {
    assertThat(stepsOfAllPages().stream().map(Step::shown))
        .filteredOn(shown -> !shown.matches(0, text(shown.lines())))
        .isEmpty();
  }

  private static List<Step> stepsOfAllPages() throws IOException {
    StringBuilder pages = new StringBuilder(Files.readString(Path.of("../../README.md")));
    for (String folder : List.of("../../docs", "src/test/transcripts/procedures")) {
      try (Stream<Path> files = Files.walk(Path.of(folder))) {
        for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
          pages.append(Files.readString(page));
        }
      }
    }
    return Transcript.read(pages.toString());
  }

  private static ShownOutput shown(String comment, String... lines) {
    return Transcript.read(comment + "\n" + block(lines)).get(0).shown();
  }

  private static String block(String... lines) {
    return "```console\n$ command\n" + text(List.of(lines)) + "```\n";
  }

  private static String text(List<String> lines) {
    return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
  }
}
