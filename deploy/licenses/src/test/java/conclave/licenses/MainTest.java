package conclave.licenses;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MainTest {
  @TempDir Path dir;
  private final List<String> lines =
      new ArrayList<>(List.of("", "The following files have been resolved:"));

  private void jar(String coordinates, String... entries) throws IOException {
    Path file = dir.resolve("a b " + lines.size() + ".jar");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      for (String entry : entries) {
        zip.putNextEntry(new ZipEntry(entry));
        zip.write(("text of " + entry).getBytes(UTF_8));
      }
    }
    lines.add("   " + coordinates + ":compile:" + file + " (optional) -- module a.b [auto]");
  }

  private void generate() throws IOException {
    Files.write(dir.resolve("jars.txt"), lines);
    Main.main(new String[] {"conclave", "1.0", dir.toString()});
  }

  @Test
  void aJarWithoutAnEntryFailsTheBuild() throws IOException {
    jar("org.example:unknown:jar:1");

    assertThatIOException()
        .isThrownBy(this::generate)
        .withMessageContainingAll("org.example:unknown", "works.xml");
  }

  @Test
  void aShadedLibraryWithoutAnEntryFailsTheBuild() throws IOException {
    jar("io.netty:netty-buffer:jar:1", "META-INF/maven/org.example/inner/pom.xml");

    assertThatIOException()
        .isThrownBy(this::generate)
        .withMessageContaining("org.example inside io.netty:netty-buffer");
  }

  @Test
  void aListThatIsEmptyOrHasAnotherKindOfFileIsRefused() {
    assertThatIOException().isThrownBy(this::generate).withMessageEndingWith("names no jar");

    lines.add("   org.example:native:so:1:runtime:/native.so");
    assertThatIOException().isThrownBy(this::generate).withMessageContaining("org.example:native");
  }

  @Test
  void noticesOfJarsAndOfTheirContentsAppearOnce() throws IOException {
    jar("software.amazon.awssdk:s3:jar:1", "META-INF/NOTICE.txt", "a/License.class");
    jar("software.amazon.awssdk:sts:jar:1", "META-INF/NOTICE.txt", "META-INF/Inner-LICENSE");
    jar("org.xerial.snappy:snappy-java:jar:2");
    generate();

    assertThat(dir.resolve("THIRD-PARTY.txt"))
        .content(UTF_8)
        .containsOnlyOnce("text of META-INF/NOTICE.txt")
        .contains("text of META-INF/Inner-LICENSE", "inside snappy-java-2.jar")
        .contains("Copyright 2011, Google Inc.", "Licence BSD-3-Clause")
        .doesNotContain("License.class", "Licence EPL-2.0");
  }

  @Test
  void debiansCopyrightNamesEveryLicenceOfAJar() throws IOException {
    jar("org.xerial.snappy:snappy-java:jar:2");
    jar("ch.qos.logback:logback-core:jar:linux:3");
    generate();

    assertThat(dir.resolve("copyright"))
        .content(UTF_8)
        .contains("Files: */logback-core-3-linux.jar\nCopyright: QOS.ch\nLicense: EPL-2.0 or LGPL")
        .contains(" 2014 Kiyoshi Masui\nLicense: Apache-2.0 and BSD-3-Clause and MIT\n")
        .contains("\nLicense: MIT\n Permission is hereby granted", "common-licenses/LGPL-2.1.\n");
  }
}
