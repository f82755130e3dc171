package conclave.licenses;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** A resolved dependency. The classifier is empty if it has none. */
record Jar(String group, String artifact, String classifier, String version, Path file) {
  private static final Pattern LINE =
      Pattern.compile(
          " *([^: ]+):([^:]+):jar:(?:([^:]+):)?([^:]+):(?:compile|runtime):(.+\\.jar).*");
  private static final Pattern LEGAL_FILE =
      Pattern.compile("(?i)(.*[/-])?(licen[cs]e|notice|copying)(\\.txt|\\.md)?");
  private static final Pattern POM = Pattern.compile("META-INF/maven/([^/]+)/[^/]+/pom\\.xml");

  /** Reads the output of {@code dependency:list} with absolute file names, and sorts it. */
  static List<Jar> listedIn(Path list) throws IOException {
    List<Jar> jars = new ArrayList<>();
    for (String line : Files.readAllLines(list)) {
      Matcher parts = LINE.matcher(line);
      if (parts.matches()) {
        String classifier = Objects.requireNonNullElse(parts.group(3), "");
        jars.add(
            new Jar(
                parts.group(1),
                parts.group(2),
                classifier,
                parts.group(4),
                Path.of(parts.group(5))));
      } else if (line.matches(" *\\S+:\\S+:.*")) {
        throw new IOException(list + " names a dependency that isn't a jar: " + line.strip());
      }
    }
    if (jars.isEmpty()) {
      throw new IOException(list + " names no jar");
    }
    jars.sort(Comparator.comparing(Jar::purl));
    return jars;
  }

  String coordinates() {
    return group + ":" + artifact;
  }

  String fileName() {
    return artifact + "-" + version + (classifier.isEmpty() ? "" : "-" + classifier) + ".jar";
  }

  String purl() {
    return "pkg:maven/%s/%s@%s%s"
        .formatted(
            group, artifact, version, classifier.isEmpty() ? "" : "?classifier=" + classifier);
  }

  String sha256() throws IOException {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }

  /** The licences and notices that the jar itself carries, by their paths in it. */
  Map<String, String> legalTexts() throws IOException {
    Map<String, String> texts = new TreeMap<>();
    try (ZipFile zip = new ZipFile(file.toFile())) {
      for (String name : zip.stream().map(ZipEntry::getName).toList()) {
        if (LEGAL_FILE.matcher(name).matches()) {
          texts.put(name, new String(zip.getInputStream(zip.getEntry(name)).readAllBytes(), UTF_8));
        }
      }
    }
    return texts;
  }

  /** Adds the version to the package URL of a shaded library, if the jar has its POM. */
  String withShadedVersion(String purl) throws IOException {
    try (ZipFile zip = new ZipFile(file.toFile())) {
      ZipEntry entry =
          zip.getEntry(purl.replace("pkg:maven/", "META-INF/maven/") + "/pom.properties");
      if (entry == null) {
        return purl;
      }
      Properties pom = new Properties();
      pom.load(zip.getInputStream(entry));
      return purl + "@" + pom.getProperty("version");
    }
  }

  /** The other groups whose POMs are in the jar. Shading leaves them there. */
  List<String> shadedGroups() throws IOException {
    try (ZipFile zip = new ZipFile(file.toFile())) {
      return zip.stream()
          .map(entry -> POM.matcher(entry.getName()))
          .filter(Matcher::matches)
          .map(pom -> pom.group(1))
          .filter(found -> !found.equals(group))
          .distinct()
          .toList();
    }
  }
}
