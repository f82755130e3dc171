package conclave.launch.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.etcd.snapshot.EtcdSnapshotWriter;
import conclave.harness.Etcdctl;
import conclave.harness.FreePorts;
import conclave.history.DataDirectory;
import conclave.keyspace.KeyValue;
import conclave.keyspace.Keyspace;
import conclave.server.config.ServerConfig;
import conclave.state.StateMachine;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Directories that the {@code etcdctl} on the PATH restores. No server is started. */
@Tag("full")
class RestoreImportTest extends DirectoryFixture {
  private static final byte[] KEY = {'k'};
  private static final String LOG = "/member/wal/0000000000000000-0000000000000000.wal";

  @BeforeEach
  void saveSnapshot() throws Exception {
    EtcdSnapshotWriter writer =
        new EtcdSnapshotWriter(
            Keyspace.of(
                5, List.of(new KeyValue(KEY, KEY, 2, 5, 3, 0)), List.of(), Keyspace.EMPTY.auth()));
    try (OutputStream out = Files.newOutputStream(dir.resolve("saved.db"))) {
      while (writer.hasNext()) {
        writer.next().getBlob().writeTo(out);
      }
    }
  }

  private void restore(String words, int member) throws Exception {
    String command =
        "snapshot restore DIR/saved.db --name m%d --initial-advertise-peer-urls http://127.0.0.1:%1$d --initial-cluster m2=http://127.0.0.1:2,m1=http://127.0.0.1:1 --data-dir DIR/%s";
    assertThat(new Etcdctl(FreePorts.next()).run(split(command.formatted(member, words))))
        .doesNotContain("Error");
  }

  /** Returns the ids of the ensemble and the cluster, and the digests. */
  private List<Long> imported(String words, int member) throws Exception {
    ServerConfig config = start(words).prepare();
    assertThat(config.directories().serverId()).isEqualTo(member);
    assertThat(config.ensemble().servers()).hasSize(2);
    StateMachine state =
        DataDirectory.open(config.directories().dataDir(), config.directories().dataLogDir())
            .newestSnapshot();
    Keyspace keys = state.keys().keyspace();
    assertThat(keys.get(KEY).version()).isEqualTo(3);
    assertThat(keys.revision()).isEqualTo(1_000_000_005);
    return List.of(state.lineage().ensembleId(), keys.clusterId(), state.digest(), keys.digest());
  }

  @Test
  void theStateFollowsFromTheDirectoryAlone() throws Exception {
    restore("a", 1);
    restore("b", 2);
    restore("c --initial-cluster-token other", 1);

    assertThat(imported("a", 1))
        .isEqualTo(imported("b --initial-cluster-token edited --initial-cluster-state existing", 2))
        .doesNotContainAnyElementsOf(imported("c", 1));
    assertThat(list("a/member"))
        .containsExactlyInAnyOrder("imported", "myid", "snap", "version-2", "zoo.cfg");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a%d", "a%d --wal-dir DIR/wal%<d", "a%d --wal-dir DIR/a%<d/member/wal"})
  void aStartCompletesAnInterruptedImport(String pattern) throws Exception {
    restore("whole", 1);
    List<Long> expected = imported("whole", 1);
    int changes = 0;
    for (boolean hasCrashed = true; hasCrashed; changes++) {
      String words = pattern.formatted(changes);
      restore(words, 1);
      try {
        start(words, crashingAfter(changes)).prepare();
        hasCrashed = false;
      } catch (Crash crash) {
        assertThat(start(words).configText()).contains("dataDir");
      }
      assertThat(imported(words, 1)).isEqualTo(expected);
      assertThat(dir.resolve("a" + changes + "/member/imported/snap/db")).exists();
      // etcd preallocates 64 MB.
      Files.delete(dir.resolve("a" + changes + LOG.replace("/wal/", "/imported/")));
    }
    assertThat(changes).isGreaterThan(10);
  }

  @ParameterizedTest
  @ValueSource(ints = {30, 150, 5000})
  void aChangedLogIsRefused(int position) throws Exception {
    restore("a", 1);
    try (RandomAccessFile log = new RandomAccessFile(dir + "/a" + LOG, "rw")) {
      log.seek(position);
      log.writeShort(0x1001);
    }
    assertThatThrownBy(start("a")::prepare).hasMessageContaining("data of etcd");
    assertThat(list("a/member")).containsExactlyInAnyOrder("snap", "wal");
  }

  @Test
  void anotherDatabaseIsRefused() throws Exception {
    restore("a", 1);
    Files.copy(
        dir.resolve("saved.db"),
        dir.resolve("a/member/snap/db"),
        StandardCopyOption.REPLACE_EXISTING);
    assertThatThrownBy(start("a")::prepare).hasMessageContaining("repeat the restore");
    assertThat(list("a/member")).containsExactlyInAnyOrder("snap", "wal");
  }

  @Test
  void aRestoreThatIsCopiedOverAMemberIsRefused() throws Exception {
    restore("a", 1);
    restore("b", 1);
    imported("a", 1);
    move("b/member/wal", "a/member/wal");
    assertThatThrownBy(start("a")::prepare).hasMessageContaining("also files of etcd");
    move("a/member/snap", "guard");
    move("b/member/snap", "a/member/snap");
    assertThatThrownBy(start("a")::prepare).hasMessageContaining("also files of etcd");
  }
}
