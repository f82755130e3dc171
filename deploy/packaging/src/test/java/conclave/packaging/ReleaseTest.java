package conclave.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code deploy/release.sh}, which builds the last commit and not the working tree. */
@Tag("full")
class ReleaseTest {
  private static final String SCRIPT = "../release.sh";
  private static final String MAINTAINER = "Example Packagers <packages@example.org>";
  private static final String REPOSITORY = "https://example.org/conclave";

  @TempDir Path dir;

  @Test
  @Tag("full")
  void anExistingDirectoryIsRefused() throws Exception {
    Programs.Result result = Programs.run(SCRIPT, dir);

    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("already exists");
  }

  @Test
  @Tag("slow")
  @Timeout(1800)
  void twoReleasesOfOneCommitHaveTheSameBytesAndNameTheirPublisher() throws Exception {
    String maintainer = "-Dproject.maintainer=" + MAINTAINER;
    String repository = "-Dproject.repository=" + REPOSITORY;
    Path two = dir.resolve("two");
    Programs.run(SCRIPT, dir.resolve("one"), maintainer, repository).orFail();
    String elsewhere = "umask 077 && TZ=Asia/Tokyo LC_ALL=C exec \"$@\"";
    Programs.run("sh", "-c", elsewhere, "sh", SCRIPT, two, maintainer, repository, "-T1").orFail();

    assertThat(Files.readAllLines(two.resolve("SHA256SUMS")))
        .hasSize(6)
        .isEqualTo(Files.readAllLines(dir.resolve("one/SHA256SUMS")));
    ProcessBuilder check = new ProcessBuilder("sha256sum", "--check", "SHA256SUMS");
    Programs.run(check.directory(two.toFile())).orFail();
    Path deb = two.resolve(Path.of(System.getProperty("conclave.deb")).getFileName());
    assertThat(Programs.run("dpkg-deb", "--field", deb).orFail().lines())
        .contains("Maintainer: " + MAINTAINER, "Homepage: " + REPOSITORY);
  }
}
