package conclave.cli;

import static conclave.cli.SmallServer.create;
import static conclave.cli.SmallServer.repeat;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Command;
import conclave.harness.Jvm;
import conclave.harness.RawClient;
import conclave.protocol.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code history} and {@code undo} need no more memory for a longer log. */
@Tag("slow")
class LongLogTest {
  @TempDir Path dir;
  @AutoClose private SmallServer server;
  private RawClient writer;

  @BeforeEach
  void start() throws IOException {
    server = new SmallServer(dir, 512, "snapCount=10000000", "snapSizeLimitInKb=0");
    writer = server.session();
    writer.ok(create("/a", 0));
  }

  private List<Command> commands(String... flags) {
    List<Object> source =
        List.of("--from", server.dataDirectory(), "--server", server.connectString());
    return List.of(
        Command.of(
            "sh",
            "-c",
            "exec \"$@\" >/dev/null",
            "sh",
            Jvm.conclave(flags),
            "history",
            "-r",
            "/a",
            source),
        Command.of(Jvm.conclave(flags), "undo", "/a", "--to", "before last", "--dry-run", source));
  }

  private void replaceValues(int count) throws IOException {
    repeat(writer, count, 1, i -> new Request.SetData("/a/" + i % 40, new byte[500_000], -1));
  }

  @Test
  void aSmallHeapIsEnoughForManyValuesAndDeletions() throws IOException {
    writer.ok(create("/a/0", 0));
    repeat(writer, 200, 1, i -> new Request.SetData("/a/0", new byte[1_000_000], -1));
    repeat(
        writer,
        800_000,
        1_000,
        i -> {
          String top = "/a/job" + i / 4;
          return i % 4 < 2
              ? create(i % 4 == 0 ? top : top + "/c", 0)
              : new Request.Delete(i % 4 == 2 ? top + "/c" : top, -1);
        });
    commands("-Xmx40m").forEach(command -> command.run().orFail());
  }

  @Test
  void aLargeHeapIsNotFilled() throws Exception {
    repeat(writer, 40, 1, i -> create("/a/" + i, 0));
    // The flags of bin/conclave, on a machine with 8 GiB.
    List<Command> commands = commands("-Xmx2g", "-Xmn32m", "-Dconclave.trimHeap=true");
    replaceValues(400);
    long[] usualKb = {peakKb(commands.get(0)), peakKb(commands.get(1))};
    replaceValues(1_600);
    assertThat(peakKb(commands.get(0))).isLessThan(2 * usualKb[0]);
    assertThat(peakKb(commands.get(1))).isLessThan(2 * usualKb[1]);
  }

  private static long peakKb(Command command) throws Exception {
    Process process = command.startWithPipes();
    long peakKb = 0;
    while (!process.waitFor(20, TimeUnit.MILLISECONDS)) {
      try {
        for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
          peakKb = line.startsWith("VmHWM") ? Long.parseLong(line.replaceAll("\\D", "")) : peakKb;
        }
      } catch (IOException ended) {
        // The last sample counts.
      }
    }
    assertThat(process.exitValue()).isZero();
    return peakKb;
  }
}
