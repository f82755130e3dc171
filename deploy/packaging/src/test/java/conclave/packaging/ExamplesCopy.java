package conclave.packaging;

import conclave.harness.Command;
import conclave.harness.Directories;
import conclave.harness.Jvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A copy of the folder {@code examples} that knows only the installed libraries. */
final class ExamplesCopy {
  static final Path ORIGINAL = Path.of("../../examples");

  private final Path folder;
  private final Path repository;

  ExamplesCopy(Path dir) throws IOException {
    folder = dir.resolve("copy");
    repository = dir.resolve("repository");
    Directories.copy(ORIGINAL.resolve("src"), folder.resolve("src"));
    Files.copy(ORIGINAL.resolve("pom.xml"), folder.resolve("pom.xml"));
    Files.copy(ORIGINAL.resolve("run"), folder.resolve("run"));
    // Otherwise Maven would use the checkout's settings.
    Files.createDirectory(folder.resolve(".mvn"));
    Libraries.install(repository);
  }

  /** Returns the command that builds an example if necessary, and runs it. */
  Command run(String... arguments) {
    return withMaven(Command.of(folder.resolve("run")), repository).with((Object[]) arguments);
  }

  /** Returns the command that runs a class of {@code src/main}, which must have been built. */
  Command runClass(String name, String... arguments) throws IOException {
    Path built = folder.resolve("target/main");
    String classPath =
        built.resolve("examples-1.jar")
            + File.pathSeparator
            + Files.readString(built.resolve("classpath"));
    return Command.of(Jvm.executable(), "-cp", classPath, name).with((Object[]) arguments);
  }

  /** Builds the examples of one folder of {@code src}. */
  void build(String part) {
    Command maven = Command.of(maven().resolve("mvn"), "-B", "-q", "-Dpart=" + part, "package");
    withMaven(maven, repository).in(folder).runMerged().orFail();
  }

  /** Gives a command this build's JDK and Maven, and a local repository. */
  static Command withMaven(Command command, Path repository) {
    return command
        .variable("JAVA_HOME", System.getProperty("java.home"))
        .variable("PATH", maven() + File.pathSeparator + System.getenv("PATH"))
        .variable(
            "MAVEN_OPTS",
            "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dmaven.repo.local=" + repository);
  }

  private static Path maven() {
    return Path.of(System.getProperty("conclave.maven"), "bin");
  }
}
