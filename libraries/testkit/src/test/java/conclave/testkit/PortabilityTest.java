package conclave.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.FreePorts;
import conclave.server.ConclaveServer;
import conclave.storage.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks on Linux what the testkit needs on Windows. */
class PortabilityTest {

  @Test
  void aDataDirectoryMayHaveBackslashes(@TempDir Path home) throws Exception {
    Path data = home.resolve("C:\\Users\\tester\\unit");
    Path file =
        Files.write(
            home.resolve("zoo.cfg"),
            List.of(
                TestServer.dataDirLine(data),
                "clientPortAddress=127.0.0.1",
                "clientPort=" + FreePorts.next(),
                "admin.enableServer=false"));

    try (ConclaveServer server =
        TestServer.start(file, (code, what, cause) -> {}, new RealDisk())) {
      assertThat(data.resolve("version-2")).isDirectory();
    }
  }

  /** Windows deletes no mapped file, and no directory with an open one. */
  @Test
  void aServerMapsNoFileAndLeavesNoneOpen() throws IOException {
    try (TestServer server = TestServer.start()) {
      String data = server.dataDir().toRealPath().toString();
      server.restart();
      assertThat(openFiles()).anyMatch(file -> file.startsWith(data));
      assertThat(Path.of("/proc/self/maps")).content().doesNotContain(data);

      server.stop();
      assertThat(openFiles()).noneMatch(file -> file.startsWith(data));
    }
  }

  private static List<String> openFiles() throws IOException {
    List<String> files = new ArrayList<>();
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors.toList()) {
        files.add(descriptor.toFile().getCanonicalPath());
      }
    }
    return files;
  }
}
