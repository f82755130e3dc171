package conclave.harness;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A class data archive for the JVMs that tests start. It saves a third of a server's start, and the
 * level {@code full} starts over a thousand.
 *
 * <p>Archives are kept in the directory that the property {@value #DIRECTORY} names. Without it,
 * there are none: the fast level starts too few processes to make up for a rehearsal.
 */
public final class ClassArchive {
  static final String DIRECTORY = "conclave.test.archives";

  private static final Map<List<String>, ClassArchive> KNOWN = new ConcurrentHashMap<>();

  private final List<Path> entries;
  private final Path directory;
  private List<String> flags = List.of();

  /** A process that loads the classes to be archived. */
  public interface Rehearsal {
    /**
     * Runs the process until it ends.
     *
     * @param java the command line before the main class
     * @param home a directory for the process
     */
    void run(List<String> java, Path home) throws IOException, InterruptedException;
  }

  ClassArchive(String classPath, Path directory) {
    this.entries =
        Stream.of(classPath.split(File.pathSeparator)).map(Path::of).filter(Files::exists).toList();
    this.directory = directory;
  }

  /** Returns the JVM's flags for {@code conclave}, with the rehearsal of {@code bin/conclave}. */
  public static List<String> forConclave(String classPath) {
    return flags(
        "conclave",
        classPath,
        (java, home) -> Command.of(java, "conclave.cli.Warmup").in(home).runMerged().orFail());
  }

  /**
   * Returns the JVM's flags for a class path, including {@code -cp}.
   *
   * @param program names the rehearsal, because several programs may have the same class path
   */
  public static List<String> flags(String program, String classPath, Rehearsal rehearsal) {
    String directory = System.getProperty(DIRECTORY, "");
    if (directory.isEmpty()) {
      return List.of("-cp", classPath);
    }
    return KNOWN
        .computeIfAbsent(
            List.of(program, classPath),
            key -> new ClassArchive(classPath, Path.of(directory, program)))
        .flags(rehearsal);
  }

  synchronized List<String> flags(Rehearsal rehearsal) {
    if (flags.isEmpty()) {
      try {
        flags = findOrMake(Files.createDirectories(directory.resolve(version())), rehearsal);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while making an archive of classes", e);
      }
    }
    return flags;
  }

  /** An archive is valid only for the same JVM and the same files. */
  private String version() throws IOException {
    List<Object> all = new ArrayList<>(List.of(Jvm.executable(), Runtime.version().toString()));
    for (Path entry : entries) {
      for (Path file : files(entry)) {
        all.addAll(List.of(file.toString(), Files.size(file), file.toFile().lastModified()));
      }
    }
    return Integer.toHexString(all.hashCode());
  }

  private List<String> findOrMake(Path home, Rehearsal rehearsal)
      throws IOException, InterruptedException {
    Path archive = home.resolve("classes.jsa");
    List<String> jars = entries.stream().map(entry -> jarOf(entry, home).toString()).toList();
    String classPath = String.join(File.pathSeparator, jars);
    try (var _ = LockFile.lock(home.resolve("lock"))) {
      if (!Files.exists(archive)) {
        for (Path entry : entries) {
          if (Files.isDirectory(entry)) {
            pack(entry, jarOf(entry, home));
          }
        }
        Path work = Files.createTempDirectory(home, "rehearsal");
        Path made = work.resolve("made.jsa");
        rehearsal.run(
            Jvm.shortLived(
                "-Xmx384m",
                "-Djava.io.tmpdir=" + work,
                "-XX:ArchiveClassesAtExit=" + made,
                "-cp",
                classPath),
            work);
        Files.move(made, archive);
      }
    }
    // A test's own flags may rule out the archive. The JVM's warning would be part of the output.
    return List.of(
        "-XX:SharedArchiveFile=" + archive,
        "-Xlog:cds=off",
        "-Xlog:cds+dynamic=off",
        "-cp",
        classPath);
  }

  /** The JVM archives only classes from jars, so a directory is replaced with one. */
  private Path jarOf(Path entry, Path home) {
    return Files.isDirectory(entry) ? home.resolve(entries.indexOf(entry) + ".jar") : entry;
  }

  private static void pack(Path directory, Path jar) throws IOException {
    try (ZipOutputStream out =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)))) {
      out.setLevel(Deflater.NO_COMPRESSION);
      for (Path file : files(directory)) {
        out.putNextEntry(new ZipEntry(directory.relativize(file).toString()));
        Files.copy(file, out);
      }
    }
  }

  private static List<Path> files(Path entry) throws IOException {
    try (Stream<Path> all = Files.walk(entry)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
