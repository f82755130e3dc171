package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.launch.LaunchException;
import conclave.launch.etcd.EtcdStart;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Checks the links, the layout and the commands of the README and of all pages in docs/. */
class DocumentationTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Path REFERENCE = ROOT.resolve("docs/reference");
  private static final List<String> TOP_PAGES =
      List.of("README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md");
  private static final int MAX_COLUMNS = 100;

  private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
  private static final Pattern INLINE_CODE = Pattern.compile("`[^`]*`");

  private static final Pattern HISTORY = Pattern.compile("\\bnow\\b|\\b20\\d\\d-\\d\\d");
  private static final Pattern COMMAND =
      Pattern.compile("(?:\\w*\\$ )?(?:bin/)?conclave ([a-z]+(?: .*)?)");

  /** A path in the manual, as messages and comments name it; or a URL, which is skipped. */
  private static final Pattern MENTION =
      Pattern.compile("https?://\\S+|(?<![\\w-])(docs/[\\w/.-]*\\w(?:#[\\w-]+)?)");

  /** A page, split into prose and code blocks. */
  private record Page(Path path, List<String> prose, List<String> code) {

    static Page read(Path path) throws IOException {
      List<String> prose = new ArrayList<>();
      List<String> code = new ArrayList<>();
      boolean isCode = false;
      for (String line : Files.readAllLines(path)) {
        if (line.strip().startsWith("```")) {
          isCode = !isCode;
        } else {
          (isCode ? code : prose).add(line);
        }
      }
      return new Page(path, prose, code);
    }

    /** Returns the anchors of the headings, as GitHub generates them. */
    Set<String> anchors() {
      Map<String, Integer> counts = new HashMap<>();
      Set<String> anchors = new HashSet<>();
      for (String line : prose) {
        if (line.matches("#+ .*")) {
          String anchor =
              line.replaceFirst("#+ ", "")
                  .toLowerCase(Locale.ROOT)
                  .replaceAll("[^\\p{L}\\p{N} _-]", "")
                  .replace(' ', '-');
          int count = counts.merge(anchor, 1, Integer::sum);
          anchors.add(count == 1 ? anchor : anchor + "-" + (count - 1));
        }
      }
      return anchors;
    }
  }

  static List<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>();
    for (String name : TOP_PAGES) {
      pages.add(ROOT.resolve(name));
    }
    try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
      files.filter(file -> file.toString().endsWith(".md")).sorted().forEach(pages::add);
    }
    return pages;
  }

  @ParameterizedTest
  @MethodSource("pages")
  void linksPointToExistingFilesAndHeadings(Path path) throws IOException {
    Page page = Page.read(path);
    List<String> broken = new ArrayList<>();
    for (String line : page.prose()) {
      Matcher link = LINK.matcher(INLINE_CODE.matcher(line).replaceAll("code"));
      while (link.find()) {
        String target = link.group(1);
        if (!target.contains("://") && !exists(path, target)) {
          broken.add(target);
        }
      }
    }

    assertThat(broken).isEmpty();
  }

  /** Covers messages, help texts, comments, scripts, samples, the chart, alerts and dashboards. */
  @Test
  void pathsInSourcesPointToExistingFilesAndHeadings() throws IOException {
    List<String> broken = new ArrayList<>();
    Set<String> naming = new HashSet<>();
    for (Path file : sources()) {
      // This charset accepts binary files, too.
      String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      if (text.contains("docs/")) {
        Matcher mention = MENTION.matcher(text.replaceAll("\"\\s*\\+\\s*\"", ""));
        while (mention.find()) {
          String target = mention.group(1);
          naming.add(file.getFileName().toString());
          if (target != null && !exists(ROOT.resolve("README.md"), target)) {
            broken.add(ROOT.relativize(file) + ": " + target);
          }
        }
      }
    }

    assertThat(broken).isEmpty();
    assertThat(naming).contains("archive.sh", "alerts.yml", "zoo_sample.cfg", "LockCommand.java");
  }

  /** Returns the project's files, without what builds write and what releases have recorded. */
  private static List<Path> sources() throws IOException {
    List<Path> sources = new ArrayList<>();
    TOP_PAGES.forEach(name -> sources.add(ROOT.resolve(name)));
    for (String name :
        ".ci bin core deploy docs examples libraries server testing tools".split(" ")) {
      addFiles(ROOT.resolve(name), sources);
    }
    return sources;
  }

  private static void addFiles(Path path, List<Path> files) throws IOException {
    if (Files.isRegularFile(path)) {
      files.add(path);
    } else if (Files.isDirectory(path)
        && Stream.of("target", "node_modules", "releases/src/test/resources")
            .noneMatch(path::endsWith)) {
      try (Stream<Path> children = Files.list(path)) {
        for (Path child : children.toList()) {
          addFiles(child, files);
        }
      }
    }
  }

  @Test
  void everyPageCanBeReachedFromTheIndex() throws IOException {
    List<Path> reached = new ArrayList<>(List.of(ROOT.resolve("docs/README.md")));
    for (int i = 0; i < reached.size(); i++) {
      Path from = reached.get(i);
      for (MatchResult link : LINK.matcher(Files.readString(from)).results().toList()) {
        Path to = from.resolveSibling(link.group(1).replaceFirst("#.*", "")).normalize();
        if (to.toString().endsWith(".md") && Files.exists(to) && !reached.contains(to)) {
          reached.add(to);
        }
      }
    }

    assertThat(pages())
        .filteredOn(page -> page.startsWith(ROOT.resolve("docs")))
        .isSubsetOf(reached);
  }

  private static boolean exists(Path from, String target) throws IOException {
    String[] parts = target.split("#", 2);
    Path file = parts[0].isEmpty() ? from : from.resolveSibling(parts[0]);
    return Files.exists(file)
        && (parts.length == 1 || Page.read(file).anchors().contains(parts[1]));
  }

  @ParameterizedTest
  @MethodSource("pages")
  void pagesAreWrapped(Path path) throws IOException {
    List<String> lines = new ArrayList<>();
    boolean isTranscript = false;
    boolean continuesCommand = false;
    for (String line : Files.readAllLines(path)) {
      if (line.strip().startsWith("```")) {
        isTranscript = line.contains("```console");
      }
      // A command's output is as wide as the command prints it.
      if (!isTranscript || continuesCommand || line.matches(" *\\w*\\$ .*")) {
        lines.add(line);
      }
      continuesCommand = line.endsWith("\\");
    }

    assertThat(lines)
        .filteredOn(line -> !line.startsWith("|"))
        .allMatch(line -> line.codePointCount(0, line.length()) <= MAX_COLUMNS);
  }

  @ParameterizedTest
  @MethodSource("pages")
  void pagesContainNoDatesOrHistory(Path path) throws IOException {
    if (!path.endsWith("CHANGELOG.md")) {
      assertThat(Page.read(path).prose())
          .noneMatch(line -> HISTORY.matcher(INLINE_CODE.matcher(line).replaceAll("")).find());
    }
  }

  @Test
  void everyPageForOperatorsHasAnExample() throws IOException {
    for (Path path : pages()) {
      if (path.startsWith(ROOT.resolve("docs/operate"))) {
        assertThat(Page.read(path).code()).as("code blocks of %s", path).isNotEmpty();
      }
    }
  }

  @Test
  void documentedCommandLinesAreValid() throws IOException {
    CommandLine root = Main.root();
    // The remaining arguments belong to another command.
    for (String name : List.of("shell", "lock", "elect", "barrier")) {
      root.getSubcommands().get(name).setStopAtPositional(true);
    }
    List<String> wrong = new ArrayList<>();
    int count = 0;
    for (Path path : pages()) {
      if (path.startsWith(REFERENCE.resolve("commands"))) {
        // The help has usage lines, which are no commands.
        continue;
      }
      for (String line : joined(Page.read(path).code())) {
        Matcher command = COMMAND.matcher(line.strip());
        if (command.matches() && !command.group(1).startsWith("bench")) {
          count++;
          String problem = problem(root, words(command.group(1)));
          if (problem != null) {
            wrong.add(path.getFileName() + ": " + line + ": " + problem);
          }
        }
      }
    }

    assertThat(wrong).isEmpty();
    assertThat(count).isGreaterThan(30);
  }

  /** Parses a command without running it. Returns the error, or null if the arguments are valid. */
  private static String problem(CommandLine root, List<String> words) {
    try {
      if (words.get(0).equals("etcd")) {
        new EtcdStart(words.subList(1, words.size()), Map.of(), Map.of());
      } else {
        root.parseArgs(words.toArray(String[]::new));
      }
      return null;
    } catch (CommandLine.ParameterException | LaunchException e) {
      return e.getMessage();
    }
  }

  /** Joins lines that end in a backslash with the next line. */
  private static List<String> joined(List<String> lines) {
    return Arrays.asList(String.join("\n", lines).replaceAll("\\\\\n *", " ").split("\n"));
  }

  /** Splits a shell command into words, up to a comment, a pipe or another operator. */
  private static List<String> words(String command) {
    List<String> words = new ArrayList<>();
    Matcher word =
        Pattern.compile("\\s*((?:'[^']*'|\"[^\"]*\"|[^\\s'\"|&<>;])+|[|&<>;])").matcher(command);
    while (word.find() && !word.group(1).matches("#.*|[|&<>;]")) {
      words.add(word.group(1).replaceAll("['\"]", ""));
    }
    return words;
  }
}
