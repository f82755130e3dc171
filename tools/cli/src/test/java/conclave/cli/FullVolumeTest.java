package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.harness.ChildServer;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Jvm;
import conclave.harness.RawClient;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Request;
import conclave.state.Caller;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.Compression;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Processes whose data and temporary directory are on a full file system. Mounting it needs root.
 */
@Tag("full")
@Timeout(300)
class FullVolumeTest {
  @TempDir Path home;
  private Path volume;
  private ChildServer server;

  @BeforeEach
  void mount() throws Exception {
    volume = Files.createDirectory(home.resolve("volume"));
    assumeTrue(Command.of("mount", "-t", "tmpfs", "-o", "size=8m", "test", volume).succeeds());
    server = new ChildServer(home, FreePorts.next());
  }

  @AfterEach
  void unmount() throws Exception {
    if (server != null) {
      server.close();
      Command.of("umount", "-l", volume).run();
    }
  }

  private Command conclave(String... arguments) {
    return Command.of(Jvm.conclave("-Djava.io.tmpdir=" + volume), arguments);
  }

  private void startContainer(int purgeInterval) throws IOException {
    server.start(
        conclave("container")
            .variable("ZOO_CONF_DIR", home.resolve("conf"))
            .variable("ZOO_DATA_DIR", volume.resolve("data"))
            .variable("ZOO_DATA_LOG_DIR", volume.resolve("log"))
            .variable("ZOO_AUTOPURGE_PURGEINTERVAL", purgeInterval)
            .variable("ZOO_ADMINSERVER_ENABLED", false)
            .variable(
                "ZOO_CFG_EXTRA",
                "clientPortAddress=127.0.0.1 preAllocSize=4 clientPort=" + server.port()));
  }

  private void writeSnapshots(Compression compression) throws IOException {
    StorageOptions options =
        withCompression(
            StorageOptions.in(volume.resolve("data"))
                .withDirectories(volume.resolve("data"), volume.resolve("log")),
            compression);
    try (Storage storage = Storage.open(options, new RealDisk())) {
      StateMachine state = storage.recover(StateConfig.DEFAULT, Notices.NONE).state();
      for (long zxid = 1; zxid <= 10; zxid++) {
        LoggedTxn txn =
            state.prepare(
                new Request.SetData("/", new byte[50_000], -1),
                new Caller(0, 0, List.of()),
                zxid,
                zxid);
        storage.log().append(txn);
        storage.log().roll();
        state.apply(txn, EventSink.NONE);
        storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
      }
    }
  }

  private void fillVolume() {
    assertThatThrownBy(() -> Files.write(volume.resolve("filler"), new byte[9 << 20]))
        .isInstanceOf(IOException.class);
  }

  private void assertServes() throws IOException {
    server.awaitServing();
    try (RawClient client = RawClient.connect(server.port())) {
      client.ok(new Request.SetData("/", new byte[0], 10));
    }
  }

  private String advisedCommand() {
    assertThat(server.awaitEnd()).isNotZero();
    String last = server.log().lines().reduce("", (earlier, later) -> later);
    assertThat(last).contains("conclave purge");
    return last.replaceAll(".*`conclave (purge [^`]*)`.*", "$1");
  }

  @Test
  void containerPurgesBeforeItWritesItsConfiguration() throws Exception {
    writeSnapshots(Compression.NONE);
    fillVolume();
    startContainer(1);
    assertServes();
  }

  @Test
  void withoutPurgingTheLastMessageHasACommandThatWorks() throws Exception {
    writeSnapshots(Compression.SNAPPY);
    fillVolume();
    startContainer(0);
    server.start(conclave(advisedCommand().split(" ")));
    assertThat(server.awaitEnd()).as(server::log).isZero();
    startContainer(0);
    assertServes();
  }

  @Test
  void runningServerEndsWithTheCommand() throws Exception {
    writeSnapshots(Compression.NONE);
    startContainer(0);
    server.awaitServing();
    fillVolume();
    assertThatThrownBy(() -> RawClient.connect(server.port()).close());
    assertThat(advisedCommand()).endsWith("-n 3");
  }

  @Test
  void purgeIsNotAdvisedWithoutOldFiles() throws Exception {
    startContainer(0);
    server.awaitServing();
    fillVolume();
    assertThatThrownBy(() -> RawClient.connect(server.port()).close());
    assertThat(server.awaitEnd()).isNotZero();
    assertThat(server.log()).contains("Enlarge the disk").doesNotContain("`conclave purge /");
  }

  @Test
  void earlySnapshotsLetTheLogExceedTheVolume() throws Exception {
    Command.of("mount", "-o", "remount,size=32m", volume).run().orFail();
    startContainer(1);
    server.awaitServing();
    try (RawClient client = RawClient.connect(server.port())) {
      for (int i = 0; i < 800; i++) {
        client.ok(new Request.SetData("/", new byte[100_000], i));
      }
    }
    assertThat(server.log().lines().filter(line -> line.contains("Snapshot written")))
        .hasSizeBetween(3, 60);
  }

  private static StorageOptions withCompression(StorageOptions base, Compression newCompression) {
    return new StorageOptions(
        base.dataDir(),
        base.dataLogDir(),
        base.createDirectories(),
        base.createDatabase(),
        base.trustEmptySnapshot(),
        base.forceSync(),
        base.preallocateBytes(),
        base.maxEntryBytes(),
        newCompression,
        base.writeDigest(),
        base.writeLastZxid());
  }
}
