package conclave.compat;

import static conclave.compat.Filler.create;
import static conclave.compat.Filler.name;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildServer;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.ServerJvm;
import conclave.protocol.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The collector that bin/conclave chooses, with each installed version of Java. */
@Tag("slow")
@Timeout(900)
class CollectorsTest {
  @TempDir Path dir;

  private final int etcdPort = FreePorts.next();
  private ChildServer server;
  private Filler filler;

  /**
   * Sizes that leave the most space at the ends of G1's regions, and the smallest ones.
   *
   * @param valueBytes of keys; negative for none
   */
  record Shape(int heapMb, int dataBytes, int valueBytes, String flags) {
    List<String> given() {
      return List.of(("-Xmx" + heapMb + "m " + flags).strip().split(" "));
    }

    static int batch(int bytes) {
      return Math.max(1, 100_000 / (bytes + 800));
    }
  }

  static Stream<Arguments> javas() throws IOException {
    return ServerJvm.installed().entrySet().stream()
        .map(java -> Arguments.of(java.getKey(), java.getValue()));
  }

  /** Only the smallest znodes and keys differ between the versions of Java, by their headers. */
  static List<Arguments> shapes() throws IOException {
    String raised =
        "-Dzookeeper.maxTreeBytes=300000000 -Dzookeeper.etcdQuotaBackendBytes=400000000";
    List<Arguments> all = new ArrayList<>();
    for (Map.Entry<Integer, Path> java : ServerJvm.installed().entrySet()) {
      Stream.of(
              new Shape(128, 1_000, 1_000, ""),
              new Shape(512, 0, 0, ""),
              new Shape(512, 530_000, 1_400_000, ""),
              new Shape(512, 1_400_000, -1, "-Djute.maxbuffer=1600000"),
              new Shape(1024, 1_000, 1_400_000, raised))
          .filter(shape -> shape.dataBytes() == 0 || java.getKey() == Runtime.version().feature())
          .forEach(shape -> all.add(Arguments.of(java.getKey(), java.getValue(), shape)));
    }
    return all;
  }

  @BeforeEach
  void configure() throws IOException {
    server = new ChildServer(dir, FreePorts.next());
    server.writeConfig(
        List.of(
            "clientPortAddress=127.0.0.1",
            "admin.enableServer=false",
            "forceSync=no",
            "etcdClientPort=" + etcdPort));
    filler = new Filler(server, etcdPort);
  }

  @AfterEach
  void stop() {
    server.close();
    assertThat(server.log()).doesNotContain("OutOfMemoryError");
  }

  @ParameterizedTest(name = "Java {0}")
  @MethodSource("javas")
  void anIdleServerReturnsItsHeap(int major, Path javaHome) throws Exception {
    Path log = dir.resolve("gc.log");
    start(
        new ServerJvm(
            javaHome, List.of("-Xmx2g", "-XX:G1PeriodicGCInterval=1000", "-Xlog:gc:file=" + log)));
    int znodes = 4_000;
    filler.write(znodes, 1, i -> create("/" + i, 100_000));
    filler.write(znodes, 1, i -> new Request.Delete("/" + i, -1));

    Await.until(
        "a small heap",
        120_000,
        () -> {
          List<Integer> sizesMb =
              Pattern.compile("\\((\\d+)M\\)")
                  .matcher(Files.readString(log))
                  .results()
                  .map(size -> Integer.valueOf(size.group(1)))
                  .toList();
          return sizesMb.getLast() <= 160;
        });
  }

  @ParameterizedTest(name = "Java {0}")
  @MethodSource("javas")
  void largeTreeUnderLoadNeedsNoFullCollection(int major, Path javaHome) throws Exception {
    Path log = dir.resolve("gc.log");
    start(new ServerJvm(javaHome, List.of("-Xmx3g", "-Xlog:gc:file=" + log)));
    int znodes = 4_000_000;
    filler.write(1, 1, i -> create("/app", 0));
    filler.write(znodes / 1000, 1000, i -> create(name(i), 0));
    filler.write(znodes, 1000, i -> create(name(i / 1000) + "/" + i, 100));

    // Enough for the garbage to fill the heap.
    SplittableRandom random = new SplittableRandom(major);
    filler.write(
        2 * znodes,
        1000,
        unused -> {
          int i = random.nextInt(znodes);
          return new Request.SetData(name(i / 1000) + "/" + i, new byte[100], -1);
        });
    server.stop();

    assertThat(Files.readString(log)).contains("Pause Young (Mixed)").doesNotContain("Pause Full");
  }

  @ParameterizedTest(name = "Java {0}, {2}")
  @MethodSource("shapes")
  void whatTheLastReleaseHasFilledFitsTheSameHeap(int major, Path javaHome, Shape shape)
      throws Exception {
    ReleaseBuild.LAST.ensureBuilt();
    start(new ServerJvm(javaHome, shape.given()).command(dir), Target.LAST_RELEASE);
    int keyBatch = Shape.batch(shape.valueBytes());
    int keys = shape.valueBytes() < 0 ? 0 : filler.fillKeys(keyBatch, shape.valueBytes());
    filler.write(1, 1, i -> create("/app", 0));
    int batch = Shape.batch(shape.dataBytes());
    int znodes = filler.fill(batch, i -> create(name(i), shape.dataBytes()));
    String contents = filler.contents();
    server.stop();

    assertThat(start(new ServerJvm(javaHome, shape.given())))
        .contains(shape.heapMb() < 256 ? "-XX:+UseSerialGC" : "-XX:+UseG1GC");

    assertThat(filler.contents()).isEqualTo(contents);
    filler.write(znodes, batch, i -> new Request.SetData(name(i), new byte[shape.dataBytes()], -1));
    filler.post("maintenance/alarm", "{\"action\":\"DEACTIVATE\",\"alarm\":\"NOSPACE\"}");
    for (int from = 0; from < keys; from += keyBatch) {
      assertThat(filler.putKeys(from, keyBatch, shape.valueBytes()).body()).contains("succeeded");
    }
    filler.write(znodes / 3, batch, i -> new Request.Delete(name(i), -1));
    assertThat(filler.fill(batch, i -> create(name(znodes + i), shape.dataBytes())))
        .isGreaterThan(shape.dataBytes() == 0 ? znodes / 20 : znodes / 5);
  }

  private List<String> start(ServerJvm jvm) throws IOException {
    List<String> command = jvm.command(dir);
    start(command, Target.CONCLAVE);
    return command;
  }

  private void start(List<String> java, Target build) throws IOException {
    server.start(Command.of(java, "-cp", build.classPath(), build.command(server.configFile())));
    server.awaitServing();
  }
}
