package conclave.launch.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.server.config.ZooCfg;
import conclave.storage.Disk;
import conclave.storage.RealDisk;
import conclave.storage.directory.ServerPaths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberDirectoryTest extends DirectoryFixture {
  /** Leaves the files of a member with the id 7 that has followed a leader. */
  private void writeMember(String home) throws Exception {
    write(
        home + "/zoo.cfg",
        "etcdName=a\npathsRelativeToFile=true\ndynamicConfigFile=zoo.cfg.dynamic.1\n");
    write(home + "/zoo.cfg.dynamic.1", "server.7=127.0.0.1:1:1");
    write(home + "/myid", "7");
    if (home.endsWith("member")) {
      write(home + "/snap", "");
    }
    write(home + "/version-2/acceptedEpoch", "1");
  }

  private long startedId(String words) throws Exception {
    return start(words).prepare().directories().serverId();
  }

  @Test
  void idAndMembersMoveWithTheFolder() throws Exception {
    writeMember("a/member");
    assertThat(startedId("a")).isEqualTo(7);
    move("a/member", "b/member");

    assertThat(list("a")).as("etcd restores only into an empty directory").isEmpty();
    assertThat(ZooCfg.load(dir.resolve("b/zoo.cfg"), Map.of()).directories().dataDir())
        .isEqualTo(ServerPaths.dataDirectory(dir.resolve("b")))
        .isEqualTo(dir.resolve("b/member"));
    assertThat(startedId("a")).isEqualTo(1);
    assertThat(startedId("b")).isEqualTo(7);
  }

  @Test
  void otherUsersCannotReadAMemberInAPublicDirectory() throws Exception {
    Files.setPosixFilePermissions(
        Files.createDirectory(dir.resolve("a")), PosixFilePermissions.fromString("rwxr-xr-x"));
    start("a").prepare();
    assertThat(
            PosixFilePermissions.toString(Files.getPosixFilePermissions(dir.resolve("a/member"))))
        .endsWith("---");
  }

  @Test
  void deletingOnlyEtcdsNamesIsRefused() throws Exception {
    writeMember("a/member");
    Files.delete(dir.resolve("a/member/snap"));
    assertThatThrownBy(start("a")::prepare).hasMessageContaining("To empty the member");
  }

  @Test
  void anInterruptedRestoreIsRefusedAndCanBeRepeated() throws Exception {
    start("a").forRestore().begin();
    assertThatThrownBy(start("a")::prepare).hasMessageContaining("hasn't finished");
    Path leftover = write("a/member/version-2/snapshot.5", "");

    EtcdStart.RestoredMember again = start("a").forRestore();
    again.begin();
    again.finish();

    assertThat(leftover).doesNotExist();
    assertThat(startedId("a")).isEqualTo(1);
  }

  @Test
  void aRepeatedRestoreKeepsTheDataOfAServer() throws Exception {
    start("a").forRestore().begin();
    writeMember("a/member");
    Path log = write("a/member/version-2/log.1", "");
    start("a").forRestore().begin();
    assertThat(log).exists();
  }

  @Test
  void aFlatDirectoryKeepsItsLayoutAndRefusesASecondOne() throws Exception {
    writeMember("a");
    assertThat(start("a").prepare().warnings())
        .singleElement()
        .asString()
        .contains("--move-layout");
    assertThat(list("a")).doesNotContain("member");

    writeMember("a/member");
    assertThatThrownBy(start("a")::prepare).hasMessageContaining("both");
    assertThatThrownBy(start("a")::forRestore).hasMessageContaining("both");
    assertThatThrownBy(start("a --move-layout member")::moveLayout).hasMessageContaining("Both");
  }

  @ParameterizedTest
  @CsvSource({"member,member", "member,flat", "flat,flat", "flat,member"})
  void anInterruptedMoveIsRefusedAndEndsInEitherDirection(String begun, String ended)
      throws Exception {
    for (int changes = begun.equals("flat") ? 1 : 0; changes < 4; changes++) {
      String name = "a" + changes;
      writeMember(begun.equals("flat") ? name + "/member" : name);
      Path foreign = write(name + "/backup.db", "");
      assertThatThrownBy(
              start(name + " --move-layout " + begun, crashingAfter(changes))::moveLayout)
          .isInstanceOf(Crash.class);
      assertThatThrownBy(start(name)::prepare).hasMessageContaining("--move-layout");

      Path home = start(name + " --move-layout " + ended).moveLayout();

      assertThat(home.resolve("myid")).hasContent("7");
      assertThat(startedId(name)).isEqualTo(7);
      assertThat(foreign).exists();
    }
  }

  @Test
  void aRunningMemberIsNotMoved() throws Exception {
    writeMember("a");
    try (Disk.Lock unused = new RealDisk().lock(dir.resolve("a/version-2/conclave.lock"))) {
      assertThatThrownBy(start("a --move-layout member")::moveLayout)
          .hasMessageContaining("can't be used");
    }
    assertThat(list("a")).doesNotContain("member");
  }

  @Test
  void theLogOfADeletedFolderIsRefused() throws Exception {
    write("wal/version-2/log.100000001", "");
    assertThatThrownBy(start("a --wal-dir DIR/wal")::prepare)
        .hasMessageContaining("was deleted or replaced");
  }

  @Test
  void etcdsFolderPreventsAnEmptyStartUntilItsImport() throws Exception {
    Path database = write("a/member.etcd/snap/db", "");
    assertThatThrownBy(start("a")::prepare).hasMessageContaining("conclave restore");

    start("a").forRestore().finish();
    move("a/member", "lost");
    assertThat(startedId("a")).isEqualTo(1);

    // The operator has returned to etcd, and moves a second time.
    Files.setLastModifiedTime(database, FileTime.fromMillis(1000));
    assertThatThrownBy(start("a")::prepare).hasMessageContaining("conclave restore");
  }

  @Test
  void forceCountsAsUsedOnAnEmptyDirectory() throws Exception {
    assertThat(start("a --force-new-cluster").prepare().warnings()).isEmpty();
    assertThat(start("a --force-new-cluster").prepare().warnings())
        .singleElement()
        .asString()
        .contains("is ignored");
    start("a").prepare();
    assertThat(start("a --force-new-cluster").prepare().warnings()).isEmpty();
  }
}
