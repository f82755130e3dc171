package conclave.packaging;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.harness.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Types the transcripts of the tour and of all other pages, and compares their output with the
 * pages. They run as a user without rights on {@link TestHosts}. {@code -Dconclave.pages=REGEX}
 * selects pages by a part of their path.
 */
@Tag("full")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class TourTest {
  private static final Path UNPACKED = Path.of(System.getProperty("conclave.unpacked"));
  private static final Path DOCS = UNPACKED.resolve("docs");
  private static final Path TRANSCRIPTS = Path.of("src/test/transcripts");
  private static final String TOUR = "start/tour.md";

  /** The tasks on which an ensemble's data depends. CI has no time for the other pages. */
  private static final List<String> ESSENTIAL_PAGES = List.of("operate/recovery.md");

  private static Path home;
  private static Path installation;

  @BeforeAll
  static void install() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "the hosts need root");
    home = Files.createTempDirectory("transcripts");
    installation = home.resolve("installation");
    TestHosts.install(UNPACKED, installation);
  }

  @AfterAll
  static void deleteHome() throws Exception {
    if (home != null) {
      Command.of("rm", "-rf", home).run().orFail();
    }
  }

  @Test
  void worksAsPrinted() throws Exception {
    followTour(installation, "ln -sfn /opt/conclave/bin bin");
  }

  @Test
  @Tag("slow")
  void worksFromTheArchive() throws Exception {
    String name = UNPACKED.getFileName().toString();
    Path folder = Files.createDirectory(home.resolve("archive"));
    Path archive = UNPACKED.getParent().resolveSibling(name + ".tar.gz");
    Files.copy(archive, folder.resolve("a.tar.gz"));

    followTour(
        folder,
        "cd /opt/conclave && { [ -d %1$s ] || tar -xzf a.tar.gz; } && cd %1$s".formatted(name));
  }

  /** The clone has the last commit. It builds offline, from a copy of Maven's repository. */
  @Test
  @Tag("slow")
  void worksFromAClone() throws Exception {
    Path folder = Files.createDirectory(home.resolve("clone"));
    // With hard links, giving the copy away would change the owner of the checkout's objects.
    Command.of("git", "clone", "--bare", "--no-local", "../..", folder.resolve("origin.git"))
        .run()
        .orFail();
    Path maven = Files.createDirectory(folder.resolve(".m2"));
    Path libraries = maven.resolve("repository");
    Command.of("cp", "-RL", System.getProperty("conclave.repository"), libraries).run().orFail();
    // These files tie each library to the mirror that it came from.
    Command.of("find", libraries, "-name", "_remote.repositories", "-delete").run().orFail();
    Files.writeString(
        maven.resolve("settings.xml"), "<settings><offline>true</offline></settings>");
    Command.of("cp", "-RL", System.getProperty("conclave.maven"), folder.resolve("maven"))
        .run()
        .orFail();

    followTour(
        folder,
        "cd /opt/conclave && export MAVEN_OPTS=-Duser.home=$PWD PATH=$PWD/maven/bin:$PATH"
            + " && { [ -d conclave ] || git clone -q file://$PWD/origin.git conclave; }"
            + " && cd conclave");
  }

  private static void followTour(Path folder, String login) throws Exception {
    TestHosts.giveToUser(folder);
    try (Reader reader = new Reader(folder, login)) {
      reader.follow(DOCS.resolve(TOUR), recordingOf(TOUR));
      reader.interrupt(Transcript.OPERATORS_HOST);
    }
  }

  static List<String> essentialPages() {
    return ESSENTIAL_PAGES;
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("essentialPages")
  void essentialPageWorksAsPrinted(String page) throws Exception {
    follow(DOCS, page);
  }

  static List<String> otherPages() throws IOException {
    List<String> pages = new ArrayList<>();
    try (Stream<Path> files = Files.walk(DOCS)) {
      for (Path file : files.filter(file -> file.toString().endsWith(".md")).sorted().toList()) {
        if (!Transcript.read(Files.readString(file)).isEmpty()) {
          pages.add(DOCS.relativize(file).toString());
        }
      }
    }
    pages.remove(TOUR);
    pages.removeAll(ESSENTIAL_PAGES);
    return pages;
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("otherPages")
  @Tag("slow")
  void pageWorksAsPrinted(String page) throws Exception {
    follow(DOCS, page);
  }

  static List<String> procedures() throws IOException {
    try (Stream<Path> files = Files.list(TRANSCRIPTS.resolve("procedures"))) {
      return files.map(file -> TRANSCRIPTS.relativize(file).toString()).sorted().toList();
    }
  }

  /** These procedures are too rare for a transcript in the manual. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("procedures")
  @Tag("slow")
  void rareProcedureWorksAsPrinted(String page) throws Exception {
    follow(TRANSCRIPTS, page);
  }

  private static void follow(Path folder, String page) throws Exception {
    assumeTrue(page.matches(".*(" + System.getProperty("conclave.pages", "") + ").*"));
    try (Reader reader = new Reader(installation, "true")) {
      reader.follow(folder.resolve(page), recordingOf(page));
    }
  }

  private static Path recordingOf(String page) {
    return UNPACKED.getParent().resolveSibling("transcripts").resolve(page.replace(".md", ".txt"));
  }
}
