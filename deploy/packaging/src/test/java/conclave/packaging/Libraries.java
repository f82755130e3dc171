package conclave.packaging;

import java.nio.file.Path;

/** The jars of the libraries, as other projects get them. */
final class Libraries {
  private Libraries() {}

  static Path jar(String module) {
    String name = "conclave-%s-%s.jar".formatted(module, System.getProperty("conclave.version"));
    return Path.of("../../libraries", module, "target", name).toAbsolutePath();
  }
}
