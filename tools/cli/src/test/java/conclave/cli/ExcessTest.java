package conclave.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.ExitCode;
import conclave.harness.Command;
import conclave.harness.Jvm;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.recipes.Lock;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Excessive input gets one sentence, and the text of users stays text. */
class ExcessTest extends CommandsAgainstAServer {
  private final InputStream realIn = System.in;

  @AfterEach
  void restoreInput() {
    System.setIn(realIn);
  }

  /** Returns a sparse file. */
  private Path largeFile() throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(dir.resolve("large").toFile(), "rw")) {
      file.setLength(400 << 20);
    }
    return dir.resolve("large");
  }

  private static void assertIsOneSentence(String error, String part) {
    assertThat(error.lines().filter(line -> !line.endsWith("one problem:"))).hasSize(1);
    assertThat(error.length()).isLessThan(1_000);
    assertThat(error).contains(part).doesNotContain("Exception", "Error");
  }

  @Tag("full")
  @ParameterizedTest
  @CsvSource({
    "set --file FILE /a --server HOSTS",
    "key put --file FILE a --server HOSTS",
    "shell --server HOSTS < FILE"
  })
  void aLargeValueIsRefused(String line) throws IOException {
    String arguments =
        line.replace("FILE", largeFile().getFileName().toString())
            .replace("HOSTS", SERVER.connectString());
    Command.Result result =
        Command.of("sh", "-c", "exec \"$@\" " + arguments, "sh", Jvm.conclave("-Xmx64m"))
            .in(dir)
            .run();
    assertThat(result.exitCode()).as(result.err()).isEqualTo(ExitCode.USAGE);
    assertIsOneSentence(result.err(), " MiB, an eighth of this command's heap");
  }

  @ParameterizedTest
  @CsvSource({
    "server --check FILE",
    "tenant apply FILE",
    "failover FILE",
    "etcd --config-file FILE",
    "ls / --profile FILE",
    "ls / --auth-file FILE",
    "ls / --jaas FILE",
    "ls / --cacert FILE"
  })
  void aLargeFileOfSettingsIsRefused(String line) throws IOException {
    assertThat(Main.execute(words(line, largeFile()))).isNotZero();
    assertIsOneSentence(captured.err(), "at most 16 MiB");
  }

  @Tag("full")
  @ParameterizedTest
  @CsvSource({"key import", "shell import"})
  void anExportThatExceedsTheHeapIsRefused(String command) throws IOException {
    Path file =
        Files.writeString(dir.resolve("a.json"), "{\"a\":\"" + "x".repeat(40 << 20) + "\"}");
    Command.Result result =
        Command.of(Jvm.conclave("-Xmx32m"), List.of(command.split(" ")), file)
            .variable("CONCLAVE_SERVER", SERVER.connectString())
            .run();
    assertThat(result.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertIsOneSentence(result.err(), "ZK_CLIENT_HEAP");
  }

  private static String[] words(String line, Path file) {
    return Stream.of(line.split(" "))
        .map(word -> word.replace("FILE", file.toString()))
        .toArray(String[]::new);
  }

  @ParameterizedTest
  @CsvSource({"tenant apply FILE", "failover FILE", "etcd --config-file FILE"})
  void excessiveYamlIsRefused(String line) throws IOException {
    StringBuilder doubling = new StringBuilder("a0: &a0 {x: 1}\n");
    for (int i = 1; i < 26; i++) {
      doubling.append("a%s: &a%1$s {x: *a%s, y: *a%2$s}\n".formatted(i, i - 1));
    }
    assertRefused(line, "a: " + "[".repeat(5_000) + "]".repeat(5_000), "more than 50 levels");
    assertRefused(line, "a:\n" + "- []\n".repeat(200_000), "more than 200000 values");
    assertRefused(line, "a: &a {b: *a}", "its own anchor");
    assertRefused(line, doubling.toString(), line.startsWith("etcd") ? "max=10" : "line ");
  }

  private void assertRefused(String line, String yaml, String reason) throws IOException {
    captured.reset();
    assertThat(Main.execute(words(line, Files.writeString(dir.resolve("a.yaml"), yaml))))
        .isNotZero();
    assertIsOneSentence(captured.err(), reason);
  }

  private int script(String lines) {
    System.setIn(new ByteArrayInputStream(lines.getBytes(UTF_8)));
    return run("shell");
  }

  @Test
  void aScriptWithoutCommandsIsStopped() {
    assertThat(script("a line of a log\r\nget 'open\n".repeat(10_000))).isEqualTo(ExitCode.USAGE);
    assertThat(captured.err()).hasLineCount(1_001).contains("Stopped at line 1000");
    script(("wrong\r".repeat(999) + "ls /\n").repeat(2) + "create /reached");
    assertThat(client.exists("/reached").join()).isPresent();
  }

  @Test
  void aLongPathInAnErrorIsShortened() {
    assertThat(script("get " + "x".repeat(5 << 20))).isNotZero();
    assertIsOneSentence(captured.err(), " characters]");
  }

  @Test
  void aHintQuotesItsPath() {
    client.create("/a b;echo $(id)", null, CreateMode.PERSISTENT).join().orThrow();
    run("set", "-v", "7", "/a b;echo $(id)", "x");
    assertThat(captured.err()).contains("conclave stat '/a b;echo $(id)'");
  }

  @Test
  void aLineEndInAnAclForgesNoLine() throws IOException {
    client.create("/acl", null, CreateMode.PERSISTENT).join().orThrow();
    Acl forging = new Acl(Acl.READ, new Id("digest", "x\nforged:y"));
    client.setAcl("/acl", List.of(Acl.OPEN.getFirst(), forging), -1).join().orThrow();
    String data = SERVER.server().dataDir().toString();
    try (Stream<Path> files = Files.list(Path.of(data, "version-2"))) {
      Path log =
          files
              .filter(file -> file.getFileName().toString().startsWith("log."))
              .findAny()
              .orElseThrow();
      assertEscaped(Main.execute("log", "dump", log.toString()));
    }
    assertEscaped(run("history", "/acl", "--from", data));
    assertEscaped(run("undo", "/acl", "--to", "before last", "--dry-run", "--from", data));
    assertEscaped(run("shell", "getAcl", "/acl"));
    run("shell", "--json", "getAcl", "/acl");
    assertThat(captured.out()).contains("x\\nforged");
  }

  @Test
  void aLineEndInTheNameOfAUserOrAHolderForgesNoLine() {
    client.addAuth("digest", "x\nforged:password".getBytes(UTF_8)).join();
    new Lock(client, "/held", "x\nforged".getBytes(UTF_8)).acquire().join();
    assertEscaped(run("lock", "--show", "/held"));
    assertEscaped(run("shell", "--auth", "digest:x\nforged:password", "whoami"));
    assertEscaped(run("history", "-r", "/held", "--from", SERVER.server().dataDir().toString()));
  }

  private void assertEscaped(int exitCode) {
    assertThat(exitCode).as(captured.err()).isZero();
    assertThat(captured.out()).contains("x\\nforged");
    assertThat(captured.out() + captured.err()).doesNotContain("\nforged");
    captured.reset();
  }
}
