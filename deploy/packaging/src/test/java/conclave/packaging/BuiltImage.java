package conclave.packaging;

import conclave.harness.Command;
import conclave.harness.Jvm;
import conclave.harness.LockFile;
import conclave.recipes.internal.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The image, built and unpacked once for all tests.
 *
 * @param config the runtime configuration that umoci derives from the image
 */
record BuiltImage(Path layout, Path root, Object config, long compressedBytes) {
  private static BuiltImage built;
  private static BuiltImage builtForEtcd;

  static synchronized BuiltImage get() throws Exception {
    if (built == null) {
      built = build("test-image");
    }
    return built;
  }

  static synchronized BuiltImage forEtcd() throws Exception {
    if (builtForEtcd == null) {
      builtForEtcd = build("test-image-etcd", "--etcd");
    }
    return builtForEtcd;
  }

  /** Returns a folder of the build directory, which outlasts the test's JVM. */
  static Path folder(String name) {
    return Path.of(System.getProperty("conclave.unpacked")).getParent().resolveSibling(name);
  }

  private static BuiltImage build(String name, String... flags) throws Exception {
    Path archive = Path.of(System.getProperty("conclave.unpacked"));
    Path work = folder(name);
    Path layout = work.resolve("layout");
    Path builtFrom = work.resolve("inputs");
    String inputs =
        Command.of(
                "find", archive, "../image", Jvm.executable(), "-type", "f", "-printf", "%p %C@\\n")
            .run()
            .orFail();
    // The release check runs each test in a JVM of its own, and several at a time.
    try (var _ = LockFile.lock(folder(name + ".lock"))) {
      if (!Files.exists(builtFrom) || !Files.readString(builtFrom).equals(inputs)) {
        Command.of("rm", "-rf", work).run().orFail();
        Files.createDirectory(work);
        Command.of("../image/build.sh", flags, archive, layout).run().orFail();
        Command.of("umoci", "unpack", "--image", layout, work.resolve("bundle")).run().orFail();
        Files.writeString(builtFrom, inputs);
      }
    }
    try (Stream<Path> blobs = Files.list(layout.resolve("blobs/sha256"))) {
      return new BuiltImage(
          layout,
          work.resolve("bundle/rootfs").toRealPath(),
          Json.parse(Files.readString(work.resolve("bundle/config.json"))),
          blobs.mapToLong(blob -> blob.toFile().length()).sum());
    }
  }
}
