package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.harness.Await;
import conclave.harness.Delays;
import conclave.harness.Incidents;
import conclave.replica.RoleView;
import conclave.storage.Disk;
import conclave.storage.RealDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The incidents that begin the troubleshooting page, on three servers, by command. */
@Tag("full")
@Timeout(300)
class IncidentsTest {
  @RegisterExtension final Captured captured = new Captured();
  @TempDir Path home;
  private final AtomicLongArray syncMs = new AtomicLongArray(4);
  private ConfiguredMembers members;
  private int leader;
  private int follower;

  @BeforeEach
  void start() throws Exception {
    members = new ConfiguredMembers(home);
    for (int id : List.of(1, 2, 3)) {
      members.configure(
          id,
          members.lines(1, 2, 3),
          "admin.enableServer=true",
          "admin.serverAddress=127.0.0.1",
          "admin.serverPort=0",
          "leaderTimeoutMs=10000");
      members.start(id, Delays.before("force", () -> syncMs.get(id), Disk.class, new RealDisk()));
    }
    members.serve();
    leader =
        IntStream.of(1, 2, 3)
            .filter(id -> members.server(id).role().role() == RoleView.Kind.LEADING)
            .findAny()
            .orElseThrow();
    follower = leader % 3 + 1;
  }

  @AfterEach
  void stop() {
    members.close();
  }

  /** Names only the member that neither leads nor has the culprit. */
  private String run(String... words) {
    captured.reset();
    String[] all =
        Stream.concat(Stream.of(words), Stream.of("-S", members.address(follower % 3 + 1)))
            .toArray(String[]::new);
    Main.execute(all);
    return captured.out() + captured.err();
  }

  private void awaitTop(String list, String regex) throws Exception {
    Pattern wanted = Pattern.compile(regex);
    try {
      Await.until(
          "top shows " + regex,
          30_000,
          () -> wanted.matcher(run("top", list, "--timeout", "20s")).find());
    } catch (AssertionError | Exception e) {
      throw new AssertionError(run("top"), e);
    }
  }

  private int port(int id) {
    return members.ports(id).client();
  }

  @Test
  void clientPollsAHugeList() throws Exception {
    Incidents.pollHugeList(port(follower));
    awaitTop(
        "causes",
        "127.0.0.1:\\d+ \\(crawler\\): getChildren of /inventory/items, [\\d.]+ a second, 39\\d.\\d KiB each");
    assertThat(run("top", "hot", "--by", "bytes").lines().toList().get(2))
        .contains("/inventory/items ", "(crawler) getChildren");
  }

  @Test
  void applicationLeaksZnodes() throws Exception {
    awaitTop("growth", "/zookeeper");
    Incidents.leakZnodes(port(follower));
    awaitTop(
        "causes",
        ": /scheduler/tasks grew by 3,001 znodes .* come from 127.0.0.1:\\d+ \\(scheduler\\)");
    assertThat(run("top", "causes")).containsOnlyOnce("grew by");
    assertThat(run("du", "-d", "2", "-n", "2").lines().map(line -> line.replaceFirst(".*B +", "")))
        .containsSubsequence("3,003  /scheduler", "3,001  /scheduler/tasks");
  }

  @Test
  void oneDiskIsSlow() throws Exception {
    syncMs.set(follower, 150);
    Await.until(
        "three slow syncs",
        60_000,
        () -> {
          Incidents.write(port(follower), 3);
          return run("top", "causes").contains("On " + members.address(follower) + ": ");
        });
    awaitTop("causes", "On " + members.address(follower) + ": \\d+ slow syncs of the log");

    // Without the third member, the quorum needs the slow disk.
    int third = follower % 3 + 1;
    members.stop(third);
    Incidents.write(port(leader), 2);
    Incidents.write(port(follower), 2);
    members.serve(third);
    awaitTop("slow", members.address(leader) + " .* quorum \\d+.*\\(billing\\)");
    awaitTop("slow", members.address(follower) + " .* disk \\d+.*\\(billing\\)");
  }

  @Test
  void clientPausesAndLosesItsLock() throws Exception {
    Incidents.pauseWithLock(port(follower), 2_000);
    awaitTop(
        "causes",
        "127.0.0.1:\\d+ \\(worker\\) lost /locks/payments/lock-0+, because session 0x\\w+ expired: its client was connected, but silent for 2 s");
  }

  @Test
  void clientDeletesASubtreeAndLeaves() throws Exception {
    Incidents.deleteSubtree(port(follower));
    awaitTop("causes", "127.0.0.1:\\d+ \\(cleanup\\) deleted /config, with 14 znodes");
    String[] history = {
      "history",
      "/config",
      "--from",
      members.dataDir(follower).toString(),
      "--log-dir",
      members.logDir(follower).toString()
    };
    Await.until("the log has the deletion", 60_000, () -> run(history).contains("delete  /config"));
    assertThat(run(history))
        .containsPattern(
            "(?s)session (0x\\w+) [^\\n]*delete  /config.*Session \\1 is 127.0.0.1:\\d+ \\(cleanup\\)");
  }

  @Test
  void electionHasItsCauseAndGapAndListsNeedNoQuorum() throws Exception {
    members.stop(leader);
    awaitTop("causes", "No leader for [\\d.]+ m?s. Server \\d leads epoch 2. Cause: \\w");
    members.stop(follower);
    members.awaitNoQuorum();
    assertThat(run("top", "events")).contains("leads epoch 2");
    assertThat(run("top", "causes"))
        .startsWith("Verdict: critical")
        .containsPattern("Worth a look:\\R.*It has no quorum now");
    assertThat(run("du")).contains("/zookeeper", "is not serving");
    assertThat(run("report", home.resolve("report.zip").toString())).contains("report.zip");
  }
}
