package conclave.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The jars of the libraries, as other projects get them. */
final class Libraries {
  private Libraries() {}

  static Path jar(String module) {
    String name = "conclave-%s-%s.jar".formatted(module, System.getProperty("conclave.version"));
    return Path.of("../../libraries", module, "target", name).toAbsolutePath();
  }

  /** Creates a local repository with links to everything that Maven has downloaded. */
  static void linkDownloads(Path repository) throws IOException {
    Files.createDirectory(repository);
    try (Stream<Path> groups = Files.list(Path.of(System.getProperty("conclave.repository")))) {
      for (Path group : groups.filter(it -> !it.endsWith("conclave")).toList()) {
        Files.createSymbolicLink(repository.resolve(group.getFileName()), group);
      }
    }
  }

  /** Creates such a repository, and adds this build's libraries. */
  static void install(Path repository) throws IOException {
    linkDownloads(repository);
    String version = System.getProperty("conclave.version");
    for (String module :
        List.of("", "bom", "protocol", "client", "recipes", "failover", "testkit")) {
      String name = module.isEmpty() ? "conclave" : "conclave-" + module;
      Path folder = repository.resolve("conclave").resolve(name).resolve(version);
      Files.createDirectories(folder);
      String file = name + "-" + version;
      String group = module.isEmpty() ? "" : module.equals("protocol") ? "core" : "libraries";
      Path home = Path.of("../..", group, module);
      Files.copy(home.resolve("pom.xml"), folder.resolve(file + ".pom"));
      Path jar = home.resolve("target").resolve(file + ".jar");
      if (!module.isEmpty() && !module.equals("bom")) {
        Files.copy(jar, folder.resolve(file + ".jar"));
      }
    }
  }
}
