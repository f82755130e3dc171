package conclave.releases;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads the class files on the class path. */
final class ClassFiles {
  private static final String SUFFIX = ".class";

  /** Marks the relocated copies of other libraries in the jars of testkit and failover. */
  static final String SHADED = ".shaded.";

  private ClassFiles() {}

  /** The classes of a package and its subpackages, by binary name. */
  static Map<String, byte[]> in(String packageName) throws IOException {
    Map<String, byte[]> classes = new TreeMap<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      Path path = Path.of(entry);
      if (Files.isDirectory(path)) {
        read(path, packageName, classes);
      } else if (Files.exists(path)) {
        try (FileSystem jar = FileSystems.newFileSystem(path)) {
          read(jar.getPath("/"), packageName, classes);
        }
      }
    }
    return classes;
  }

  private static void read(Path root, String packageName, Map<String, byte[]> classes)
      throws IOException {
    Path directory = root.resolve(packageName.replace('.', '/'));
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(each -> each.toString().endsWith(SUFFIX)).toList()) {
        String name = root.relativize(file).toString().replace(SUFFIX, "").replace('/', '.');
        if (!name.contains(SHADED)) {
          classes.putIfAbsent(name, Files.readAllBytes(file));
        }
      }
    }
  }

  /** The texts in the constant pools of a package and its subpackages that match a pattern. */
  static Set<String> constants(String packageName, String pattern) throws IOException {
    Set<String> texts = new TreeSet<>();
    for (byte[] classFile : in(packageName).values()) {
      readConstants(new DataInputStream(new ByteArrayInputStream(classFile)), texts);
    }
    texts.removeIf(text -> !text.matches(pattern));
    return texts;
  }

  /** Tags and lengths are those of the JVM specification, section 4.4. */
  private static void readConstants(DataInputStream in, Set<String> texts) throws IOException {
    in.skipNBytes(8);
    int count = in.readUnsignedShort();
    for (int index = 1; index < count; index++) {
      int tag = in.readUnsignedByte();
      switch (tag) {
        case 1 -> texts.add(in.readUTF());
        case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
        case 15 -> in.skipNBytes(3);
        case 3, 4, 9, 10, 11, 12, 17, 18 -> in.skipNBytes(4);
        case 5, 6 -> {
          in.skipNBytes(8);
          index++;
        }
        default -> throw new IOException("unknown tag " + tag + " in a constant pool");
      }
    }
  }
}
