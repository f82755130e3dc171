package conclave.packaging;

import conclave.recipes.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The image, built and unpacked once for all tests.
 *
 * @param config the runtime configuration that umoci derives from the image
 */
record BuiltImage(Path root, Object config, long compressedBytes) {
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

  private static BuiltImage build(String folder, String... flags) throws Exception {
    Path archive = Path.of(System.getProperty("conclave.unpacked"));
    Path work = archive.getParent().resolveSibling(folder);
    Programs.run("rm", "-rf", work).orFail();
    Path layout = Files.createDirectory(work).resolve("layout");
    ProcessBuilder command = new ProcessBuilder("../image/build.sh");
    command.command().addAll(List.of(flags));
    command.command().addAll(List.of(archive.toString(), layout.toString()));
    Programs.run(command).orFail();
    Programs.run("umoci", "unpack", "--image", layout, work.resolve("bundle")).orFail();
    try (Stream<Path> blobs = Files.list(layout.resolve("blobs/sha256"))) {
      return new BuiltImage(
          work.resolve("bundle/rootfs").toRealPath(),
          Json.parse(Files.readString(work.resolve("bundle/config.json"))),
          blobs.mapToLong(blob -> blob.toFile().length()).sum());
    }
  }
}
