package conclave.cli.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.cli.common.Captured;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.protocol.Acl;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import conclave.storage.replay.Recovered;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the file commands with two log files and snapshots at zxids 3, 6, 9 and 12. */
class FileCommandsTest {
  private static final long SESSION = 0x1000_0000_abcdL;

  @TempDir Path dir;
  @RegisterExtension final Captured captured = new Captured();
  private Path data = Path.of("");
  private long zxid;

  @BeforeEach
  void write() throws IOException {
    data = dir.resolve("data");
    try (Storage storage = Storage.open(StorageOptions.in(data), new RealDisk())) {
      Recovered recovered = storage.recover(StateConfig.DEFAULT, Notices.NONE);
      add(storage, recovered, new Txn.CreateSession(30_000));
      add(storage, recovered, create("/config", "", false));
      add(storage, recovered, create("/config/url", "https://example.org", false));
      snapshot(storage, recovered);
      add(storage, recovered, create("/live", "", true));
      add(storage, recovered, set("/config/url", "http", 1));
      add(storage, recovered, create("/big", "x".repeat(1000), false));
      snapshot(storage, recovered);
      for (int round = 0; round < 2; round++) {
        for (int i = 0; i < 3; i++) {
          add(storage, recovered, set("/big", "y".repeat(1000), 1 + i + 3 * round));
        }
        snapshot(storage, recovered);
      }
      add(storage, recovered, new Txn.Delete(OpCode.DELETE, "/big"));
    }
  }

  private static Txn create(String path, String text, boolean ephemeral) {
    return new Txn.Create(
        OpCode.CREATE, path, text.getBytes(StandardCharsets.UTF_8), Acl.OPEN, ephemeral, -1);
  }

  private static Txn set(String path, String text, int version) {
    return new Txn.SetData(OpCode.SET_DATA, path, text.getBytes(StandardCharsets.UTF_8), version);
  }

  private void add(Storage storage, Recovered recovered, Txn txn) {
    long timeMs = 1_700_000_000_000L + 1000 * zxid;
    zxid++;
    LoggedTxn logged = new LoggedTxn(new TxnHeader(SESSION, (int) zxid, zxid, timeMs), txn, null);
    storage.log().append(logged);
    recovered.state().apply(logged, EventSink.NONE);
  }

  private static void snapshot(Storage storage, Recovered recovered) throws IOException {
    storage.log().roll();
    storage.snapshots().write(recovered.state().beginSnapshot(), new ReentrantLock());
  }

  private Path file(String name) {
    return data.resolve("version-2").resolve(name);
  }

  private int execute(Object command, Object... arguments) {
    captured.reset();
    CommandLine line = new CommandLine(command);
    line.setExecutionExceptionHandler((e, failed, parsed) -> {
      if (e instanceof CommandFailure failure) {
        System.err.println(failure.text());
        return failure.exitCode();
      }
      throw e;
    });
    String[] texts = new String[arguments.length];
    for (int i = 0; i < texts.length; i++) {
      texts[i] = arguments[i].toString();
    }
    return line.execute(texts);
  }

  private String log(int code, Object... arguments) {
    assertThat(execute(new LogCommand(), arguments)).as(() -> errors()).isEqualTo(code);
    return captured.out();
  }

  private String snapshot(int code, Object... arguments) {
    assertThat(execute(new SnapshotCommand(), arguments)).as(() -> errors()).isEqualTo(code);
    return captured.out();
  }

  private String errors() {
    return captured.err();
  }

  /** Changes the byte at the offset. */
  private static void damage(Path file, long offset) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[(int) offset] ^= 0x40;
    Files.write(file, bytes);
  }

  @Test
  void printsOneLineForEachTransaction() {
    assertThat(log(0, "dump", data).lines())
        .hasSize(13)
        .startsWith(
            "0x1  2023-11-14T22:13:20.000Z  0x10000000abcd  cxid=1  createSession  timeout=30000ms",
            "0x2  2023-11-14T22:13:21.000Z  0x10000000abcd  cxid=2  create  /config 0 B",
            "0x3  2023-11-14T22:13:22.000Z  0x10000000abcd  cxid=3  create  /config/url 19 B"
                + " \"https://example.org\"",
            "0x4  2023-11-14T22:13:23.000Z  0x10000000abcd  cxid=4  create  /live 0 B ephemeral",
            "0x5  2023-11-14T22:13:24.000Z  0x10000000abcd  cxid=5  setData  /config/url 4 B"
                + " \"http\" version=1")
        .endsWith("0xd  2023-11-14T22:13:32.000Z  0x10000000abcd  cxid=13  delete  /big");
    assertThat(log(0, "dump", "-v", file("log.4"))).contains("x".repeat(1000));
  }

  @Test
  void transactionsCanBeFiltered() {
    assertThat(log(0, "dump", "--from", "0x3", "--to", "4", data).lines()).hasSize(2);
    assertThat(log(0, "dump", "--path", "/config", data).lines()).hasSize(3);
    assertThat(log(0, "dump", "--since", "2023-11-14T22:13:31", data).lines()).hasSize(2);
    assertThat(log(0, "dump", "--until", "2023-11-14T23:13:22+01:00", data).lines()).hasSize(2);
    assertThat(log(0, "dump", "--session", "1", data)).isEmpty();
    log(ExitCode.USAGE, "dump", "--from", "new", data);
    assertThat(errors()).contains("--from must be a hexadecimal number");
    log(ExitCode.USAGE, "dump", "--since", "soon", data);
    assertThat(errors()).contains("--since", "not a point in time");
  }

  @Test
  void aTimeWithoutAZoneIsInUtcAndTheZoneIsNamed() {
    assertThat(log(0, "dump", "--since", "2023-11-14T22:13:31", data).lines()).hasSize(2);
    assertThat(errors()).contains("has no time zone; using UTC");
  }

  @Test
  void transactionsAreSelectedByEveryFormOfMoment() {
    assertThat(log(0, "dump", "--since", "2023-11-14 2:13:31pm PST", data).lines()).hasSize(2);
    assertThat(log(0, "dump", "--since", "1 week ago", data)).isEmpty();
    assertThat(log(0, "dump", "--since", "before 0x3", "--until", "4", data))
        .isEqualTo(log(0, "dump", "--from", "3", "--to", "4", data));
    assertThat(log(0, "dump", "--until", "2999-01-01", data))
        .isEqualTo(log(0, "dump", "--until", "now", data))
        .isEqualTo(log(0, "dump", data));
  }

  @Test
  void jsonOutputHasOneObjectPerLine() {
    assertThat(log(0, "dump", "--json", "--from", "3", "--to", "3", data))
        .isEqualTo(
            "{\"zxid\":\"0x3\",\"time\":\"2023-11-14T22:13:22.000Z\",\"session\":\"0x10000000abcd\","
                + "\"cxid\":3,\"type\":\"create\",\"path\":\"/config/url\","
                + "\"data\":\"https://example.org\",\"acl\":\"world:anyone:cdrwa\","
                + "\"ephemeral\":false}\n");
  }

  @Test
  void verifyAcceptsAnIntactLog() {
    assertThat(log(0, "verify", data).lines())
        .hasSize(5)
        .first()
        .asString()
        .contains("log.1: 3 transactions 0x1..0x3, ");
    assertThat(errors()).isEmpty();
  }

  @Test
  void damageIsReportedWithItsOffsetAndCanBeSkipped() throws IOException {
    Path log = file("log.4");
    damage(log, 16 + 12 + 40);
    log(ExitCode.REFUSED, "verify", data);
    assertThat(errors())
        .contains(log + " at offset 16: wrong checksum: computed=")
        .contains("; intact entries continue at offset ")
        .contains("0x5 does not follow 0x3; the transactions between them are missing.");
    assertThat(log(ExitCode.REFUSED, "dump", data).lines()).hasSize(12);
    assertThat(log(ExitCode.REFUSED, "recover", log)).contains("log.4.fixed has 0 transactions");
    assertThat(errors()).contains("use --skip-bad to copy them");
    Path fixed = dir.resolve("fixed");
    assertThat(log(ExitCode.REFUSED, "recover", "--skip-bad", "--out", fixed, log))
        .isEqualTo(fixed + " has 2 transactions; 1 bad record left out.\n");
    assertThat(log(0, "dump", fixed).lines()).hasSize(2);
    log(ExitCode.NO_CONNECTION, "recover", "--out", fixed, log);
    assertThat(errors())
        .isEqualTo(fixed + " already exists; move it away or choose another file with --out.\n");
  }

  @Test
  void missingTransactionsBetweenFilesAreReported() throws IOException {
    Files.delete(file("log.4"));
    log(ExitCode.REFUSED, "verify", data);
    assertThat(errors()).contains("log.7 at offset 16: 0x7 does not follow 0x3");
    Files.move(file("log.7"), file("log.8"));
    log(ExitCode.REFUSED, "verify", file("log.8"));
    assertThat(errors()).contains("it begins with 0x7, but its name says 0x8");
  }

  /** Every epoch begins with counter 1, so the file header stores the last zxid before it. */
  @Test
  void missingTransactionsAtTheEndOfAnEpochAreReported() throws IOException {
    try (Storage storage = Storage.open(StorageOptions.in(data), new RealDisk())) {
      Recovered recovered = storage.recover(StateConfig.DEFAULT, Notices.NONE);
      zxid = 1L << 32;
      add(storage, recovered, create("/next", "", false));
    }
    log(0, "verify", data);
    Path log = file("log.100000001");
    log(0, "recover", log);
    Files.move(Path.of(log + ".fixed"), log, StandardCopyOption.REPLACE_EXISTING);
    Files.delete(file("log.d"));
    log(ExitCode.REFUSED, "verify", data);
    assertThat(errors()).contains("log.100000001 at offset 16: 0x100000001 does not follow 0xc");
  }

  @Test
  void anIncompleteLastEntryIsNotDamage() throws IOException {
    Path log = file("log.d");
    byte[] bytes = Files.readAllBytes(log);
    Files.write(log, java.util.Arrays.copyOf(bytes, 40));
    assertThat(log(0, "verify", data)).contains("log.d: 0 transactions");
    assertThat(errors()).contains("log.d at offset 16: incomplete last entry");
    assertThat(log(0, "recover", log)).contains("the incomplete last entry was left out");
  }

  @Test
  void chopCopiesALogUpToAZxid() {
    Path log = file("log.4");
    assertThat(log(0, "chop", "--zxid", "0x5", log))
        .isEqualTo(log + ".chopped-5 has 2 transactions up to 0x5.\n");
    assertThat(log(0, "dump", log + ".chopped-5").lines()).hasSize(2);
    log(ExitCode.REFUSED, "chop", "--zxid", "0x9", log);
    assertThat(errors()).contains("has no transaction 0x9");
  }

  @Test
  void dumpPrintsTheZnodesOfASnapshot() {
    assertThat(snapshot(0, "dump", "-d", file("snapshot.6")))
        .contains("session 0x10000000abcd timeout=30000ms\n")
        .contains("/config/url  4 B  v1  \"http\"\n")
        .contains("/live  ephemeral=0x10000000abcd  0 B  v0");
    assertThat(snapshot(0, "dump", "--path", "/config", file("snapshot.6")))
        .isEqualTo("/config  0 B  v0\n/config/url  4 B  v1\n");
    assertThat(snapshot(0, "dump", "-s", "--path", "/config/url", file("snapshot.6")))
        .contains("  cZxid = 0x3\n", "  mZxid = 0x5\n", "  dataLength = 4\n");
    assertThat(snapshot(0, "dump", "--json", "-d", "--path", "/config/url", file("snapshot.6")))
        .startsWith(
            "{\"path\":\"/config/url\",\"name\":\"url\",\"dataLength\":4,\"data\":\"http\",")
        .contains("\"acl\":\"world:anyone:cdrwa\",\"kind\":\"persistent\"");
    snapshot(ExitCode.REFUSED, "dump", "--path", "/none", file("snapshot.6"));
    assertThat(errors()).contains("has no znode /none");
  }

  @Test
  void verifyReportsIntactAndDamagedSnapshots() throws IOException {
    assertThat(snapshot(0, "verify", data).lines())
        .hasSize(5)
        .element(2)
        .asString()
        .endsWith("snapshot.6: 8 znodes, 1 session, intact");
    damage(file("snapshot.9"), 300);
    snapshot(ExitCode.REFUSED, "verify", data);
    assertThat(errors().lines()).hasSize(1);
    assertThat(errors()).contains("snapshot.9", "at offset", "start with an older snapshot");
  }

  @Test
  void compareListsTheDifferencesOfTwoSnapshots() {
    assertThat(
            snapshot(ExitCode.REFUSED, "compare", file("snapshot.3"), file("snapshot.6")).lines())
        .containsExactly(
            "left   " + file("snapshot.3") + ": 6 znodes, 19 bytes",
            "right  " + file("snapshot.6") + ": 7 znodes, 1,004 bytes",
            "only right  /big  1 znode, 1,000 bytes",
            "data        /config/url  19 B -> 4 B");
    assertThat(
            snapshot(
                    ExitCode.REFUSED,
                    "compare",
                    "-b",
                    "100",
                    "-l",
                    file("snapshot.3"),
                    "-r",
                    file("snapshot.6"))
                .lines()
                .skip(2))
        .containsExactly(
            "subtree     /  +1 znodes, +985 bytes", "only right  /big  1 znode, 1,000 bytes");
    assertThat(snapshot(0, "compare", file("snapshot.3"), file("snapshot.3")))
        .endsWith("The snapshots are equal.\n");
    assertThat(snapshot(ExitCode.REFUSED, "compare", file("snapshot.9"), file("snapshot.6")))
        .contains("data        /big  1000 B, other content");
    snapshot(ExitCode.USAGE, "compare", file("snapshot.3"));
    assertThat(errors()).contains("Two snapshots are required");
  }

  @Test
  void summaryListsTheSizeOfEachSubtree() {
    assertThat(snapshot(0, "summary", file("snapshot.6")).lines())
        .containsExactly(
            "       NODES           BYTES  SUBTREE",
            "           8           1,004  /",
            "           1           1,000  /big",
            "           2               4  /config",
            "           1               0  /live",
            "           3               0  /zookeeper");
    assertThat(snapshot(0, "summary", "--from", "/config", file("snapshot.6")).lines().skip(1))
        .containsExactly(
            "           2               4  /config", "           1               4  /config/url");
    assertThat(
            snapshot(0, "summary", "--by", "bytes", "--json", file("snapshot.6")).lines().skip(1))
        .first()
        .isEqualTo("{\"path\":\"/big\",\"nodes\":1,\"bytes\":1000}");
    snapshot(ExitCode.REFUSED, "summary", "--from", "/none", file("snapshot.6"));
    assertThat(errors()).contains("has no znode /none");
  }

  @Test
  void purgeDeletesOnlyFilesThatNoKeptSnapshotNeeds() {
    assertThat(execute(new PurgeCommand(), data, "-n", "3", "--dry-run")).isZero();
    String would = captured.out();
    assertThat(would)
        .contains("would delete " + file("snapshot.0"), "would delete " + file("log.1"))
        .contains("snapshot.3")
        .endsWith(" would be deleted.\n")
        .doesNotContain("snapshot.6", "log.7");
    assertThat(file("snapshot.0")).exists();
    assertThat(execute(new PurgeCommand(), data.resolve("version-2"), "-n", "3")).isZero();
    assertThat(file("snapshot.0")).doesNotExist();
    assertThat(file("log.1")).doesNotExist();
    assertThat(file("snapshot.6")).exists();
    assertThat(file("log.7")).exists();
    assertThat(execute(new PurgeCommand(), data, "-n", "3")).isZero();
    assertThat(captured.out()).isEqualTo("No files are old enough to delete.\n");
    assertThat(execute(new PurgeCommand(), data, "-n", "2")).isEqualTo(ExitCode.USAGE);
    assertThat(errors()).contains("at least 3");
    assertThat(execute(new PurgeCommand(), dir.resolve("none"), "-n", "3"))
        .isEqualTo(ExitCode.REFUSED);
    assertThat(errors()).contains("is not a directory");
  }

  @Test
  void missingAndForeignFilesAreReportedInOneLine() throws IOException {
    log(ExitCode.NO_CONNECTION, "dump", dir.resolve("none"));
    assertThat(errors()).isEqualTo(dir.resolve("none") + " does not exist.\n");
    log(ExitCode.REFUSED, "dump", file("snapshot.3"));
    assertThat(errors()).contains("not a transaction log");
    snapshot(ExitCode.REFUSED, "dump", file("log.1"));
    assertThat(errors()).contains("not a snapshot");
  }

  @Test
  @Tag("full")
  void resetByRootLeavesFilesThatTheServersUserCanRead() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    Files.setAttribute(data.resolve("version-2"), "unix:uid", 1234);
    Files.writeString(data.resolve("myid"), "1");
    Path config = dir.resolve("zoo.cfg");
    Files.writeString(
        config,
        "dataDir=%s\nclientPort=1\ninitLimit=5\nsyncLimit=5\nserver.1=127.0.0.1:2:3\nserver.2=127.0.0.1:4:5"
            .formatted(data));

    assertThat(execute(new ResetMemberCommand(), "--vote", config)).as(captured.err()).isZero();

    assertThat(Files.getAttribute(file("conclave.invitation"), "unix:uid")).isEqualTo(1234);
  }
}
