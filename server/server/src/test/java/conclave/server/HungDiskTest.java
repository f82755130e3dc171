package conclave.server;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.FreePorts;
import conclave.harness.LogLines;
import conclave.harness.RawClient;
import conclave.protocol.Request;
import conclave.server.config.ZooCfg;
import conclave.server.loop.FatalErrorHandler;
import conclave.server.status.FileFigures;
import conclave.storage.DiskFile;
import conclave.storage.ForwardingDisk;
import conclave.storage.RealDisk;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of a disk that hangs. */
@Tag("full")
class HungDiskTest {
  @TempDir Path homes;
  private final CompletableFuture<Boolean> thawed = new CompletableFuture<>();
  private final List<String> blockedThreads = new CopyOnWriteArrayList<>();
  private volatile Predicate<String> hangs = file -> false;

  private final class HangingDisk extends ForwardingDisk {
    HangingDisk() {
      super(new RealDisk());
    }

    @Override
    public DiskFile create(Path path) throws IOException {
      return hanging(path, super.create(path));
    }

    @Override
    public DiskFile openForWrite(Path path) throws IOException {
      return hanging(path, super.openForWrite(path));
    }

    private DiskFile hanging(Path path, DiskFile file) {
      return new ForwardingDisk.File(file) {
        @Override
        public void write(ByteBuffer from, long position) throws IOException {
          if (hangs.test(path.getFileName().toString())) {
            blockedThreads.add(Thread.currentThread().getName());
            thawed.join();
          }
          super.write(from, position);
        }
      };
    }
  }

  private static String member(int id) {
    return "server.%d=127.0.0.1:%d:%d;127.0.0.1:%d\n"
        .formatted(id, FreePorts.next(), FreePorts.next(), FreePorts.next());
  }

  private ConclaveServer start(int id, String members) throws Exception {
    Path home = Files.createDirectory(homes.resolve("server" + id));
    Files.writeString(home.resolve("myid"), Integer.toString(id));
    String config =
        """
        dataDir=%s
        tickTime=500
        initLimit=60
        syncLimit=4
        standaloneEnabled=false
        4lw.commands.whitelist=*
        admin.serverAddress=127.0.0.1
        admin.serverPort=0
        """
            .formatted(home);
    return ConclaveServer.start(
        ZooCfg.load(Files.writeString(home.resolve("zoo.cfg"), config + members), Map.of()),
        (FatalErrorHandler) (code, what, cause) -> {},
        id == 1 ? new HangingDisk() : new RealDisk());
  }

  private static String ask(int port, String request) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.setSoTimeout(RawClient.DEADLINE_MS);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  private static String probe(ConclaveServer server, String path) throws IOException {
    return ask(
        server.adminPort(),
        "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
  }

  private void assertVisibleUntilThawed(ConclaveServer server, LogLines log, String thread)
      throws Exception {
    try {
      Await.until("a warning", () -> log.messages().toString().contains("The disk hangs"));
      assertThat(blockedThreads).containsExactly(thread);
      assertThat(ask(server.clientPort(), "ensm")).contains("Disk hangs: a write has waited");
      assertThat(probe(server, "/live")).contains("200 OK");
      assertThat(probe(server, "/ready")).contains(" 503 ", "the disk hangs");
    } finally {
      thawed.complete(true);
    }
    Await.until("ready", () -> probe(server, "/ready").contains("200 OK"));
    Await.until(
        "no age", () -> ask(server.clientPort(), "mntr").contains("unsynced_write_age_ms\t0"));
  }

  @Test
  void aWriteBlocksOnlyTheLogThread() throws Exception {
    try (LogLines log = new LogLines();
        ConclaveServer server = start(1, member(1))) {
      Await.until("ready", () -> probe(server, "/ready").contains("200 OK"));
      try (RawClient client = RawClient.connect(server.clientPort())) {
        hangs = file -> true;
        client.send(new Request.Delete("/a", -1));
        assertVisibleUntilThawed(server, log, "conclave-log");
      }
    }
  }

  @Test
  void aSnapshotThatHangsIsVisibleAfterInitLimit() throws Exception {
    try (LogLines log = new LogLines();
        ConclaveServer server = start(1, member(1) + "initLimit=10\nsnapCount=10\n")) {
      Await.until("ready", () -> probe(server, "/ready").contains("200 OK"));
      try (RawClient client = RawClient.connect(server.clientPort())) {
        hangs = file -> Thread.currentThread().getName().equals("conclave-snapshot");
        while (blockedThreads.isEmpty()) {
          client.ok(new Request.SetData("/", new byte[1], -1));
        }
        assertVisibleUntilThawed(server, log, "conclave-snapshot");
      }
    }
  }

  @Test
  void aReplicaThatWritesAnEpochIsLive() throws Exception {
    String members = member(1) + member(2);
    hangs =
        file ->
            file.contains("Epoch") && Thread.currentThread().getName().equals("conclave-replica");
    try (LogLines log = new LogLines();
        ConclaveServer server = start(1, members);
        ConclaveServer other = start(2, members)) {
      assertThat(probe(other, "/live")).contains("200 OK");
      assertVisibleUntilThawed(server, log, "conclave-replica");
    }
  }

  @Test
  void monitoringGetsThePreviousFigureWhileReadsHang() throws Exception {
    FileFigures figures = new FileFigures();
    Await.until("a figure", () -> figures.read("a", () -> true, false));
    assertThat(figures.read("a", () -> !thawed.join(), false)).isTrue();
    assertThat(figures.read("b", () -> 1, 0)).isZero();
    thawed.complete(true);
    Await.until("a new figure", () -> figures.read("b", () -> 1, 0) == 1);
  }
}
