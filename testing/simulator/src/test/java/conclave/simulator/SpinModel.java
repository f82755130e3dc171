package conclave.simulator;

import conclave.harness.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** A model in {@code src/test/spin}. See docs/internals/model-checking.md. */
enum SpinModel {
  LOST_DISKS("lost-disks.pml"),
  PERMISSIONS("permissions.pml");

  /** The switches are the constants between this comment and the next macro with parameters. */
  private static final String FIRST_SWITCH = "/* Conditions";

  private static final Pattern MACRO = Pattern.compile("#define \\w+\\(");
  private static final Pattern CONSTANT = Pattern.compile("#define (\\w+)");

  private final Path file;

  SpinModel(String name) {
    file = Path.of("src/test/spin", name);
  }

  /** Returns the names of the conditions and rules that {@code WITHOUT} can drop. */
  List<String> switches() throws IOException {
    String text = Files.readString(file);
    String block = MACRO.split(text.substring(text.indexOf(FIRST_SWITCH)), 2)[0];
    return CONSTANT.matcher(block).results().map(match -> match.group(1)).toList();
  }

  /**
   * Searches all states until an assertion fails, and returns the verifier's report.
   *
   * @param definitions for the preprocessor, separated by spaces, such as {@code VOTERS=5}
   */
  String search(String definitions, Path dir) throws IOException {
    Path copy = Files.copy(file, dir.resolve(file.getFileName()));
    Command spin = Command.of("spin").in(dir);
    for (String definition : definitions.strip().split(" +")) {
      spin = spin.with("-D" + definition);
    }
    spin.with("-a", copy.getFileName()).runMerged().orFail();
    // Every step uses global variables, so a partial order reduction would only cost time.
    Command.of("gcc", "-O1", "-w", "-DSAFETY", "-DNOREDUCE", "-DMEMLIM=2048", "-o", "pan", "pan.c")
        .in(dir)
        .runMerged()
        .orFail();
    return Command.of(dir.resolve("pan"), "-n", "-m200000", "-w23").in(dir).runMerged().orFail();
  }
}
