package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.harness.Command;
import conclave.harness.LockFile;
import conclave.protocol.CreateMode;
import conclave.protocol.KeeperFlag;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs ClickHouse 26 as a library. The first run installs it with npm, which downloads 570 MB. */
@Tag("slow")
@Timeout(1800)
final class ClickHouseTest {
  private static final Path HOME =
      Path.of(System.getProperty("conclave.chdb", "target/chdb")).toAbsolutePath();

  private static final String RUN_STATEMENTS =
"""
const [directory, config, statements] = process.argv.slice(1);
const session = new (require('chdb').Session)(directory, {connectionArgs: ['--config-file=' + config]});
for (const sql of statements.trim().split('\\n')) {
  try { process.stdout.write(session.query(sql, 'CSV')); }
  catch (e) { console.log('error', e.message.match(/Code: \\d+/)[0]); }
}
session.cleanup();
""";

  private static final String CONFIG =
"""
<clickhouse>
  <zookeeper><node><host>127.0.0.1</host><port>%d</port></node></zookeeper>
  <keeper_map_path_prefix>/km</keeper_map_path_prefix>
  <logger><level>trace</level><log>%s</log></logger>
</clickhouse>
""";

  private static final String STATEMENTS =
"""
CREATE DATABASE d ENGINE = Atomic
CREATE TABLE d.m (k UInt64, v String) ENGINE = KeeperMap('/m') PRIMARY KEY k
INSERT INTO d.m SELECT number, toString(number) FROM numbers(100)
INSERT INTO d.m VALUES (5, 'five'), (100, 'new')
INSERT INTO d.m SETTINGS keeper_map_strict_mode = 1 VALUES (5, 'refused')
ALTER TABLE d.m UPDATE v = 'changed' WHERE k % 10 = 0
DELETE FROM d.m WHERE k % 7 = 0
SELECT * FROM d.m ORDER BY k
SELECT * FROM d.m WHERE k IN (5, 7, 999)
TRUNCATE TABLE d.m
SELECT 'truncated', count() FROM d.m
INSERT INTO d.m SELECT number, '' FROM numbers(100)
DROP TABLE d.m SYNC
CREATE TABLE d.a (k UInt64) ENGINE = ReplicatedMergeTree('/tables/t', 'a') ORDER BY k
CREATE TABLE d.b (k UInt64) ENGINE = ReplicatedMergeTree('/tables/t', 'b') ORDER BY k
SELECT table, total_replicas FROM system.replicas ORDER BY table
DROP TABLE d.a SYNC
DROP TABLE d.b SYNC
SELECT 'tables', count() FROM system.tables WHERE database = 'd'
""";

  /** Its paths exceed the limit of a recursive removal. */
  private static final String LARGE_TABLE =
"""
CREATE DATABASE d ENGINE = Atomic
CREATE TABLE d.m (k UInt64, v String) ENGINE = KeeperMap('/%s') PRIMARY KEY k
%sSELECT count() FROM d.m
DROP TABLE d.m SYNC
"""
          .formatted(
              "p".repeat(200),
              IntStream.range(0, 6)
                  .mapToObj(
                      "INSERT INTO d.m SELECT number, '' FROM numbers(%d * 1000, 1000)\n"
                          ::formatted)
                  .collect(Collectors.joining()));

  /** ClickHouse reads its keys in one request, which exceeds jute.maxbuffer. */
  private static final String LONG_BLOCK =
"""
CREATE DATABASE d ENGINE = Atomic
CREATE TABLE d.m (k String, v String) ENGINE = KeeperMap('/m') PRIMARY KEY k
%sSELECT count(), sum(length(v)) FROM d.m SETTINGS max_threads = 1
"""
          .formatted(
              IntStream.range(0, 12)
                  .mapToObj(
                      "INSERT INTO d.m SELECT hex(SHA256(toString(number))), 'v' FROM numbers(%d * 2000, 2000)\n"
                          ::formatted)
                  .collect(Collectors.joining()));

  private record Run(String output, Set<String> paths, long requests, String log) {}

  @TempDir Path folder;

  @Test
  void statementsHaveTheSameResultsInFewerRequests() throws Exception {
    Run apache = run(Target.APACHE, STATEMENTS);
    Run conclave = run(Target.CONCLAVE, STATEMENTS);
    System.out.println("requests: " + apache.requests + " and " + conclave.requests);
    assertThat(apache.output).contains("5,\"five\"", "\"tables\",0").containsOnlyOnce("error");
    assertThat(conclave.output).isEqualTo(apache.output);
    assertThat(conclave.paths).isEqualTo(apache.paths);
    assertThat(conclave.requests).isLessThan(apache.requests);
    for (KeeperFlag flag : KeeperFlag.offered(true, false)) {
      assertThat(conclave.log.lines().filter(line -> line.contains("feature flag")))
          .anyMatch(line -> line.endsWith(flag + ": enabled"));
    }
  }

  @Test
  void tableThatExceedsOneTransactionIsDropped() throws Exception {
    Run conclave = run(Target.CONCLAVE, LARGE_TABLE);
    assertThat(conclave.output).isEqualTo("6000\n");
    assertThat(conclave.paths.stream().filter(path -> path.startsWith("/km/")).count()).isZero();
  }

  @Test
  void blockThatExceedsJuteMaxbufferIsRead() throws Exception {
    assertThat(run(Target.CONCLAVE, LONG_BLOCK).output).isEqualTo("24000,24000\n");
  }

  @Test
  void blockOf72MegabytesIsRead() throws Exception {
    String inserts =
        IntStream.range(0, 90)
            .mapToObj(
                "INSERT INTO d.m SELECT toString(number), repeat('v', 10000) FROM numbers(%d * 80, 80)\n"
                    ::formatted)
            .collect(Collectors.joining());
    String statements = LONG_BLOCK.replaceFirst("(INSERT.*\n)+", inserts);
    assertThat(run(Target.CONCLAVE, statements).output).isEqualTo("7200,72000000\n");
  }

  @Test
  void anEmptyZnodeTurnsTheFlagsOff() throws Exception {
    Run plain =
        run(
            Target.CONCLAVE,
            STATEMENTS,
            client ->
                client
                    .createWithParents(KeeperFlag.PATH, new byte[0], CreateMode.PERSISTENT)
                    .join());
    assertThat(plain.output).isEqualTo(run(Target.APACHE, STATEMENTS).output);
    assertThat(plain.log.lines().filter(line -> line.contains("feature flag")))
        .anyMatch(line -> line.endsWith(KeeperFlag.MULTI_READ + ": disabled"))
        .noneMatch(line -> line.endsWith(": enabled"));
  }

  private Run run(Target target, String statements) throws Exception {
    return run(target, statements, client -> {});
  }

  private Run run(Target target, String statements, Consumer<ConclaveClient> preparation)
      throws Exception {
    try (var _ = LockFile.lock(Files.createDirectories(HOME).resolve("lock"))) {
      if (!Files.exists(HOME.resolve("node_modules/chdb"))) {
        execute("npm", "install", "--ignore-scripts", "--prefix", HOME.toString(), "chdb@3.4.0");
      }
    }
    Path own = Files.createTempDirectory(folder, "run");
    try (ServerProcess server = ServerProcess.start(target, ServerSpec.standard())) {
      Path config =
          Files.writeString(
              own.resolve("config.xml"), CONFIG.formatted(server.port(), own.resolve("log")));
      try (ConclaveClient client = ConclaveClient.connect(server.connectString()).join()) {
        preparation.accept(client);
      }
      long before = packets(server);
      String output =
          execute(
              "node",
              "-e",
              RUN_STATEMENTS,
              own.resolve("data").toString(),
              config.toString(),
              statements);
      long requests = packets(server) - before;
      try (ConclaveClient client = ConclaveClient.connect(server.connectString()).join()) {
        return new Run(
            output,
            Set.copyOf(client.listings().descendants("/", 10_000).join().orThrow()),
            requests,
            Files.readString(own.resolve("log"), StandardCharsets.ISO_8859_1));
      }
    }
  }

  private static long packets(ServerProcess server) throws IOException {
    return Long.parseLong(server.word("srvr").replaceAll("(?s).*Received: (\\d+).*", "$1"));
  }

  private static String execute(String... words) {
    return Command.of(List.of(words)).in(HOME).limit(Duration.ofMinutes(30)).run().orFail();
  }
}
