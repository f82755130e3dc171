package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.harness.Await;
import conclave.harness.LogLines;
import conclave.protocol.KeeperFlag;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What members know and report about the members that are down. */
class AbsentMembersTest extends ThreeMembers {
  private boolean offersKeeperWrites(long member) {
    try (ConclaveClient client = ConclaveClient.connect(ensemble.connectString(member)).join()) {
      return KeeperFlag.REMOVE_RECURSIVE.isIn(
          client.getData(KeeperFlag.PATH).join().orThrow().data());
    }
  }

  @Test
  void keepersWritesOutlastARestartWithoutOneVoter() throws Exception {
    for (long member : ensemble.members()) {
      Await.until("the writes are offered", () -> offersKeeperWrites(member));
    }
    List<Long> followers = ensemble.followers();
    stopAll(ensemble);
    followers.forEach(ensemble::startMember);
    ensemble.awaitServing();
    assertThat(followers).allMatch(this::offersKeeperWrites);
  }

  @Test
  void refusalOfTheFirstKeyNamesTheAbsentVoter() throws Exception {
    long absent = ensemble.followers().get(0);
    ensemble.stopMember(absent);
    awaitStatus("2 of 3 voters are up");
    for (long member : ensemble.running()) {
      assertThat(put(ensemble.etcdEndpoint(member)))
          .contains("server " + absent + " is not connected");
    }
  }

  @Test
  @Tag("full")
  void logExplainsWhyMembersWithoutTheirLogsElectNoLeader() throws Exception {
    stopAll(ensemble);
    for (long member : ensemble.members()) {
      try (DirectoryStream<Path> logs =
          Files.newDirectoryStream(files(ensemble, member), "log.*")) {
        for (Path log : logs) {
          Files.delete(log);
        }
      }
    }
    try (LogLines log = new LogLines()) {
      startAll(ensemble);
      Await.until("a member warns", () -> log.messages().toString().contains("No leader for"));
      assertThat(log.messages().toString())
          .contains(
              "Servers [1, 2, 3] can't vote until a leader", "server 3 has 0x", "conclave recover");
    }
  }
}
