package conclave.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.state.Caller;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * {@code history} and {@code get --at} on files with a separate log directory. Transaction N has
 * the time of N minutes after 1970. Odd ones write vN to /a, even ones to the key /k/a; there are
 * snapshots at 0, 4 and 8.
 */
class HistoryCommandTest {
  private static final Caller CALLER = new Caller(0, 0, List.of(Id.ANYONE));

  @RegisterExtension final Captured captured = new Captured();
  @TempDir Path data;
  @TempDir Path logs;

  @BeforeEach
  void write() throws IOException {
    StorageOptions options = StorageOptions.in(data).withDirectories(data, logs);
    try (Storage storage = Storage.open(options, new RealDisk())) {
      StateMachine state = storage.recover(StateConfig.DEFAULT, Notices.NONE).state();
      for (long zxid = 1; zxid <= 10; zxid++) {
        LoggedTxn txn = prepare(state, zxid);
        storage.log().append(txn);
        state.apply(txn, EventSink.NONE);
        if (zxid % 4 == 0) {
          storage.log().roll();
          storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
        }
      }
    }
  }

  private static LoggedTxn prepare(StateMachine state, long zxid) {
    byte[] value = ("v" + zxid).getBytes(UTF_8);
    if (zxid % 2 == 0) {
      var put =
          conclave.keyspace.Request.Put.of((zxid == 10 ? "/k2" : "/k/a").getBytes(UTF_8), value);
      return state.keys().prepare(put, state.keys().limits(), CALLER, zxid, zxid * 60_000).txn();
    }
    Request request =
        zxid == 1
            ? new Request.Create(OpCode.CREATE, "/a", value, Acl.OPEN, 0, 0)
            : new Request.SetData("/a", value, -1);
    return state.prepare(request, CALLER, zxid, zxid * 60_000);
  }

  private String run(int exitCode, String... words) {
    captured.reset();
    Stream<String> source = Stream.of("--from", data.toString(), "--log-dir", logs.toString());
    assertThat(Main.execute(Stream.concat(Stream.of(words), source).toArray(String[]::new)))
        .as(captured::err)
        .isEqualTo(exitCode);
    return captured.out();
  }

  @Test
  void historyCrossesSnapshotsAndLogFiles() {
    assertThat(run(0, "history", "-r", "/").lines().map(line -> line.replaceAll(".*session  ", "")))
        .containsExactly(
            "create  /a  2 B \"v1\"",
            "set  /a  \"v1\" -> \"v3\"",
            "set  /a  \"v3\" -> \"v5\"",
            "set  /a  \"v5\" -> \"v7\"",
            "set  /a  \"v7\" -> \"v9\"");
    assertThat(run(0, "history", "/b")).isEmpty();
    assertThat(captured.err()).contains("no change of /b");
  }

  @Test
  void keysHaveAHistoryAndPastValues() {
    assertThat(run(0, "history", "--key", "/k/a").lines()).hasSize(4);
    assertThat(captured.out()).contains("revision 3  put  \"/k/a\"  \"v2\" -> \"v4\"");
    assertThat(run(0, "history", "--prefix", "/k/").lines()).hasSize(4);
    assertThat(run(0, "history", "--prefix", "").lines()).hasSize(5);
    assertThat(run(0, "get", "--key", "/k/a", "--at", "0x7")).isEqualTo("v6\n");
    assertThat(run(0, "get", "--prefix", "/k/")).isEqualTo("/k/a\nv8\n");
    run(1, "get", "--key", "/k/a", "--at", "0x1");
  }

  @Test
  void getReadsTheStateAtAMoment() {
    assertThat(run(0, "get", "/a", "--at", "0x5")).isEqualTo("v5\n");
    assertThat(run(0, "get", "/a", "--at", "before 0x5")).isEqualTo("v3\n");
    assertThat(run(0, "get", "/a", "--at", "10m ago")).isEqualTo("v9\n");
    assertThat(run(0, "get", "-s", "/a/")).contains("v9\n", "dataVersion = 4");
    assertThat(run(0, "get", "/a", "--at", "1970-01-01 01:07:30 +01:00")).isEqualTo("v7\n");
    assertThat(captured.err()).contains("1970-01-01T01:07:30.000+01:00, after zxid 0x7");
  }

  @Test
  void momentsOutsideTheLogAreRefused() {
    run(1, "get", "/a", "--at", "0xb");
    assertThat(captured.err()).contains("The log ends at 0xa");
    run(1, "get", "/a", "--at", "1970-01-01 00:00 UTC");
    assertThat(captured.err()).contains("no transaction in the log is that old");
    run(2, "get", "-w", "/a");
  }

  @Test
  void aGapIsReportedAndNoStateInItIsGuessed() throws IOException {
    Files.delete(logs.resolve("version-2/log.5"));
    assertThat(run(0, "history", "/a")).contains("\"v7\" -> \"v9\"").doesNotContain("v5");
    assertThat(captured.err()).contains("gap", "after 0x4, up to 0x8");
    run(1, "get", "/a", "--at", "0x6");
    run(1, "get", "/a", "--at", "1970-01-01 00:06 UTC");
  }

  @Test
  void historyBeginsWherePurgedLogsEnd() throws IOException {
    Files.delete(logs.resolve("version-2/log.1"));
    assertThat(run(0, "history", "/a").lines()).hasSize(3);
    assertThat(captured.err()).contains("begins after zxid 0x4").doesNotContain("gap");
  }

  @Test
  void aDamagedEntryIsNotTakenForTheEndOfTheLog() throws IOException {
    Path log = logs.resolve("version-2/log.9");
    byte[] bytes = Files.readAllBytes(log);
    bytes[50] ^= 1;
    Files.write(log, bytes);
    run(1, "get", "/a");
    run(1, "history", "/a");
    assertThat(captured.err()).contains("log.9", "damaged");
  }

  @Test
  void noFileIsChangedOrAdded() throws IOException {
    // A server's start would repair this interrupted write.
    Files.write(logs.resolve("version-2/log.9"), new byte[] {0, 0, 0, 0, 7}, APPEND);
    List<String> before = listing();
    run(0, "history", "/a");
    run(0, "get", "/a", "--at", "1m ago");
    assertThat(listing()).isEqualTo(before);
  }

  private List<String> listing() throws IOException {
    try (Stream<Path> files = Stream.concat(Files.walk(data), Files.walk(logs))) {
      return files
          .map(Path::toFile)
          .map(file -> file + " " + file.length() + " " + file.lastModified())
          .sorted()
          .toList();
    }
  }

  @Test
  void aForgottenDirectoryIsNamed() {
    assertThat(Main.execute("get", "/a", "--from", data.toString())).isEqualTo(1);
    assertThat(Main.execute("get", "/a", "--at", "latest")).isEqualTo(2);
    assertThat(Main.execute("history", "/a", "--from", data + "/none")).isEqualTo(3);
    assertThat(captured.err()).contains("with --log-dir", "with --from", "does not exist");
    assertThat(data.resolve("none")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "Thu Jan 01 00:07:30 UTC 1970, v7",
    "1970-01-01 01:07:30.123456789 +0100 CET m=+0.000012, v7",
    "1970-01-01 00:07:30 utc, v7",
    "1970-01-01 02:07:30 CEST, v7",
    "1969-12-31 4:07pm PST, v7",
    "now, v9",
    "10 mins ago, v9",
    "1 week ago, v9",
    "5, v5"
  })
  void momentsAreTakenAsPeopleTypeThem(String moment, String value) {
    assertThat(run(0, "get", "/a", "--at", moment)).isEqualTo(value + "\n");
  }

  @Test
  void anAmbiguousMomentIsRefusedWithTheChoices() {
    run(2, "get", "/a", "--at", "1405");
    assertThat(captured.err()).contains("0x57d", "14:05");
  }

  @Test
  void aTimeWithoutAZoneIsLocalAndTheZoneIsNamed() {
    run(0, "get", "/a", "--at", "1970-01-03 12:00");
    assertThat(captured.err()).contains("has no time zone; using " + ZoneId.systemDefault());
    run(0, "get", "/a", "--at", "1970-01-03 12:00 UTC");
    assertThat(captured.err()).doesNotContain("time zone");
  }
}
