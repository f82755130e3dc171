package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.cli.common.ExitCode;
import conclave.client.ConclaveClient;
import conclave.testkit.ConclaveExtension;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands such as {@code conclave get} with a server. Each test uses its own znodes. */
@Timeout(300)
class OneShotCommandsTest {
  @RegisterExtension
  static final ConclaveExtension SERVER = new ConclaveExtension("extendedTypesEnabled=true");

  @RegisterExtension final Captured captured = new Captured();

  @Test
  void znodesAreCreatedReadChangedAndDeleted() {
    assertThat(run("create", "/tour", "grüße")).isEqualTo("/tour\n");
    assertThat(run("get", "/tour")).isEqualTo("grüße\n");
    assertThat(run("set", "-v", "0", "/tour", "new")).isEmpty();
    assertThat(run("get", "-s", "/tour"))
        .startsWith("new\ncZxid = 0x")
        .contains("dataVersion = 1\n");
    assertThat(run("get", "-b", "/tour")).isEqualTo("bmV3\n");
    assertThat(run("get", "-x", "/tour")).isEqualTo("6e6577\n");
    assertThat(run("delete", "-v", "1", "/tour")).isEmpty();
    assertThat(failing(ExitCode.REFUSED, "get", "/tour")).isEqualTo("/tour does not exist.\n");
  }

  @Test
  void dataCanBeWrittenAndReadAsBase64() {
    run("create", "/bytes");
    assertThat(run("get", "/bytes")).isEmpty();
    run("set", "-b", "/bytes", "/wA=");
    assertThat(run("get", "-x", "/bytes")).isEqualTo("ff00\n");
    assertThat(failing(ExitCode.USAGE, "set", "-b", "/bytes", "?")).contains("base64");
  }

  @Test
  void dataComesFromAFileOrStandardInput(@TempDir Path dir) throws IOException {
    byte[] bytes = {0, -1, '\r', '\n', '\n'};
    Path file = Files.write(dir.resolve("data"), bytes);
    run("create", "/file");
    run("set", "--file", file.toString(), "/file");
    assertThat(run("get", "-x", "/file")).isEqualTo("00ff0d0a0a\n");
    InputStream in = System.in;
    System.setIn(new ByteArrayInputStream(new byte[] {'h', 'i'}));
    try {
      run("set", "--file", "-", "/file");
    } finally {
      System.setIn(in);
    }
    assertThat(run("get", "/file")).isEqualTo("hi\n");
    assertThat(failing(ExitCode.USAGE, "set", "/file")).contains("DATA is missing");
    assertThat(failing(ExitCode.USAGE, "set", "/file", "-x")).contains("Put -- before data");
    run("set", "/file", "--", "-x");
    assertThat(run("get", "/file")).isEqualTo("-x\n");
  }

  @Test
  void aForcedDeleteOfAMissingZnodeSucceeds() {
    run("create", "-p", "/force/a");
    run("rm", "-rf", "/force");
    run("rm", "-rf", "/force");
    run("rm", "-f", "/force");
    assertThat(failing(ExitCode.REFUSED, "rm", "/force")).contains("does not exist");
  }

  @Test
  void childrenAreSortedAndRecursiveListsAreComplete() {
    run("create", "/list");
    run("create", "/list/b");
    run("create", "/list/a");
    run("create", "/list/a/x");
    assertThat(run("ls", "/list")).isEqualTo("a\nb\n");
    assertThat(run("ls", "-R", "/list")).isEqualTo("/list\n/list/a\n/list/a/x\n/list/b\n");
    assertThat(run("ls", "-s", "/list")).startsWith("a\nb\ncZxid").contains("numChildren = 2\n");
    assertThat(failing(ExitCode.REFUSED, "delete", "/list")).contains("has children", "delete -r");
    assertThat(failing(ExitCode.REFUSED, "create", "/list/missing/y")).contains("create -p");
  }

  @Test
  void sequentialContainerAndTtlZnodesAreCreated() {
    run("create", "/modes");
    assertThat(run("create", "-s", "/modes/q-")).isEqualTo("/modes/q-0000000000\n");
    assertThat(run("create", "-c", "/modes/box")).isEqualTo("/modes/box\n");
    assertThat(run("create", "-t", "60000", "/modes/brief", "x")).isEqualTo("/modes/brief\n");
    assertThat(failing(ExitCode.USAGE, "create", "-c", "-s", "/modes/no")).contains("-c");
    assertThat(failing(ExitCode.REFUSED, "create", "/none/x")).startsWith("/none does not exist");
    assertThat(failing(ExitCode.REFUSED, "create", "/modes/box")).contains("already exists");
  }

  @Test
  void credentialsAreNeededForAProtectedZnode() {
    // The digest of bob:secret.
    String acl = "digest:bob:" + digest("bob:secret") + ":cdrwa";
    run("create", "/mine", "x", acl);
    assertThat(failing(ExitCode.REFUSED, "get", "/mine")).contains("--auth");
    assertThat(run("get", "--auth", "digest:bob:secret", "/mine")).isEqualTo("x\n");
    assertThat(failing(ExitCode.USAGE, "get", "--auth", "bob", "/mine"))
        .contains("scheme:credentials");
  }

  @Test
  void aWriteWithAnOutdatedVersionIsRefused() {
    run("create", "/versioned", "1");
    run("set", "/versioned", "2");
    assertThat(failing(ExitCode.REFUSED, "set", "-v", "0", "/versioned", "3"))
        .contains("not have the version");
    assertThat(failing(ExitCode.REFUSED, "delete", "-v", "0", "/versioned"))
        .contains("not have the version");
  }

  @Test
  void aWatchWaitsForTheNextChange() throws Exception {
    run("create", "/watched", "1");
    CompletableFuture<Integer> watching =
        CompletableFuture.supplyAsync(() -> execute("get", "-w", "/watched"));
    try (ConclaveClient client = ConclaveClient.connect(SERVER.connectString()).join()) {
      // A change before the watch is set has no event, so changes continue until one is reported.
      while (!watching.isDone()) {
        client.setData("/watched", new byte[] {'2'}, ConclaveClient.ANY_VERSION).join().orThrow();
      }
    }
    assertThat(watching.get()).isZero();
    assertThat(captured.out()).endsWith("NodeDataChanged /watched\n");
  }

  @Test
  void aRelativePathIsAUsageError() {
    assertThat(failing(ExitCode.USAGE, "get", "tour"))
        .isEqualTo("\"tour\": path must start with /. For a key of etcd, use \"conclave key\".\n");
  }

  @Test
  void statOfAMissingZnodeFails() {
    assertThat(failing(ExitCode.REFUSED, "stat", "/nothing"))
        .isEqualTo("/nothing does not exist.\n");
    assertThat(run("stat", "/zookeeper")).contains("ephemeralOwner = 0x0\n");
  }

  private static String digest(String userAndPassword) {
    try {
      byte[] hash =
          java.security.MessageDigest.getInstance("SHA-1")
              .digest(userAndPassword.getBytes(StandardCharsets.UTF_8));
      return java.util.Base64.getEncoder().encodeToString(hash);
    } catch (java.security.NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the output of a successful command. */
  private String run(String... arguments) {
    int code = execute(arguments);
    assertThat(captured.err()).as("errors").isEmpty();
    assertThat(code).isZero();
    return captured.out();
  }

  /** Returns the error of a failed command. */
  private String failing(int exitCode, String... arguments) {
    assertThat(execute(arguments)).isEqualTo(exitCode);
    return captured.err();
  }

  private int execute(String... arguments) {
    captured.reset();
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(1, List.of("--server", SERVER.connectString()));
    return Main.execute(all.toArray(String[]::new));
  }

  @Test
  void parentsAreCreatedAndSubtreesAreDeleted() {
    assertThat(run("create", "-p", "/deep/down/here", "x")).isEqualTo("/deep/down/here\n");
    assertThat(run("cat", "/deep/down/here/")).isEqualTo("x\n");
    assertThat(run("ls", "/deep/")).isEqualTo("down\n");
    assertThat(failing(ExitCode.USAGE, "set", "/deep", "two", "words")).contains("quotes");
    assertThat(failing(ExitCode.REFUSED, "rm", "/deep")).contains("has children");
    assertThat(run("rm", "-r", "/deep/")).isEmpty();
    assertThat(failing(ExitCode.REFUSED, "delete", "-r", "/deep")).contains("does not exist");
    assertThat(failing(ExitCode.USAGE, "delete", "-r", "/")).contains("root");
  }

  @Test
  void aMissingChrootIsCreatedWithTheParents() {
    String below = SERVER.connectString() + "/new/chroot";
    captured.reset();
    assertThat(Main.execute("create", "/x", "--server", below)).isEqualTo(ExitCode.REFUSED);
    assertThat(captured.err()).contains("/new/chroot");
    assertThat(Main.execute("create", "-p", "/x", "--server", below)).isZero();
    assertThat(run("ls", "/new/chroot")).isEqualTo("x\n");
  }

  /** The name of the znode is then only its number. */
  @Test
  void sequentialZnodeBelowATrailingSlashIsNamedByItsNumber() {
    run("create", "/numbers");
    assertThat(run("create", "-s", "/numbers/")).isEqualTo("/numbers/0000000000\n");
  }

  @Test
  void recursiveListSkipsProtectedZnodes() {
    run("create", "/some");
    run("create", "/some/closed", "x", "digest:bob:nm+VW0oxzlBKNqdoTPMv6hoixUc=:cdrwa");
    run("create", "/some/open");
    assertThat(failing(ExitCode.REFUSED, "ls", "-R", "/some")).contains("Skipped /some/closed");
  }
}
