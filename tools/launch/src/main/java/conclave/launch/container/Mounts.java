package conclave.launch.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The volumes of a container.
 *
 * @param byPlace empty if they are unknown
 */
record Mounts(Path root, Map<Path, Durability> byPlace) {
  /** Docker and Podman name the volumes that they create for the image by 64 random digits. */
  private static final Pattern ANONYMOUS = Pattern.compile(".*/[0-9a-f]{64}/_data");

  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  /** How long the files in a folder last, in ascending order. */
  enum Durability {
    /** The container's own layer. */
    CONTAINER,
    /** A volume that the next container usually doesn't get. */
    ANONYMOUS,
    VOLUME
  }

  static Mounts below(Path root) throws IOException {
    Path table = root.resolve("proc/self/mountinfo");
    Map<Path, Durability> byPlace = new HashMap<>();
    if (Files.exists(table)) {
      for (String line : new String(Files.readAllBytes(table), UTF_8).split("\n", -1)) {
        // The fourth field is the path in the mounted file system, and the fifth is the place.
        String[] fields = line.split(" ", -1);
        if (fields.length > 4 && fields[4].chars().allMatch(c -> c < 0x80)) {
          byPlace.put(
              root.resolve(unescaped(fields[4]).substring(1)),
              fields[4].equals("/")
                  ? Durability.CONTAINER
                  : ANONYMOUS.matcher(fields[3]).matches()
                      ? Durability.ANONYMOUS
                      : Durability.VOLUME);
        }
      }
    }
    return new Mounts(root, byPlace);
  }

  private static String unescaped(String field) {
    return ESCAPE
        .matcher(field)
        .replaceAll(code ->
            Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
  }

  boolean areKnown() {
    return !byPlace.isEmpty();
  }

  Durability of(Path folder) {
    for (Path above = folder.normalize(); above != null; above = above.getParent()) {
      Durability mounted = byPlace.get(above);
      if (mounted != null) {
        return mounted;
      }
    }
    return Durability.CONTAINER;
  }

  /** Like {@link #of}, but a mount at {@code /var} or {@code /var/lib} isn't meant for the data. */
  Durability ofDataOf(Image image) {
    Path folder = root.resolve(image.dataDir);
    Path top = root.resolve(image == Image.CONFLUENT ? "var/lib/zookeeper" : "");
    return byPlace.keySet().stream().anyMatch(it -> folder.startsWith(it) && it.startsWith(top))
        ? of(folder)
        : Durability.CONTAINER;
  }
}
