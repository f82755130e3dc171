package conclave.cli;

import static conclave.cli.SubtreeTools.ANONYMOUS;
import static conclave.cli.SubtreeTools.OWNER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.Target;
import conclave.admin.memory.Memory;
import conclave.admin.subtree.Copy;
import conclave.admin.subtree.DirectSession;
import conclave.admin.subtree.ExportContent;
import conclave.admin.subtree.Import;
import conclave.admin.subtree.Kinds;
import conclave.admin.subtree.Place;
import conclave.admin.subtree.TreeSession;
import conclave.cli.common.Captured;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work on a subtree that stops halfway can be repeated, and failures give the right advice. */
@Tag("full")
@Timeout(300)
class RepeatedSubtreesTest {
  @AutoClose private final SubtreeTools tools = new SubtreeTools();

  @RegisterExtension final Captured captured = new Captured();
  @TempDir Path dir;

  private final ConclaveClient client = tools.client;
  private static final String TOP = "/tree";

  private String run(int exitCode, String... words) {
    return tools.run(captured, exitCode, ANONYMOUS, words);
  }

  private void createReadOnly(String... paths) {
    for (String path : paths) {
      client.create(path, new byte[] {'x'}, CreateMode.PERSISTENT, Acl.READ_ONLY).join().orThrow();
    }
  }

  private void createTree(String at) {
    createReadOnly(at, at + "/a", at + "/a/1", at + "/a/2", at + "/b", at + "/b/1", at + "/b/gone");
    client.delete(at + "/b/gone").join().orThrow();
  }

  private String export(String path) {
    return run(0, "shell", "export", path);
  }

  private void assertEqualTrees(String original, String copy) {
    assertThat(export(copy).lines().skip(1).toList())
        .isEqualTo(export(original).lines().skip(1).toList());
  }

  /** Interrupts a writer after a number of writes. A killed writer can't clean up. */
  private static final class Interruption {
    private final boolean kills;
    private int writesLeft;

    Interruption(int writes, boolean kills) {
      this.writesLeft = writes;
      this.kills = kills;
    }

    TreeSession of(TreeSession session) {
      return (TreeSession)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {TreeSession.class},
              (proxy, method, arguments) -> {
                boolean isWrite = Set.of("commit", "setAcl").contains(method.getName());
                if (isWrite && kills && writesLeft <= 0) {
                  throw new CancellationException();
                }
                Object result = method.invoke(session, arguments);
                if (isWrite && --writesLeft == 0) {
                  ((CompletableFuture<?>) result).exceptionally(refused -> null).join();
                  throw new CancellationException();
                }
                return result instanceof TreeSession other ? of(other) : result;
              });
    }
  }

  @ParameterizedTest
  @CsvSource({
    "copy,false,''",
    "copy,true,''",
    "copy,false," + OWNER,
    "copy,true," + OWNER,
    "import,false,''",
    "import,true,''"
  })
  void aRepetitionCompletesAfterAnInterruptionAtAnyWrite(String job, boolean kills, String login)
      throws IOException {
    createTree(TOP);
    Path file = Files.writeString(dir.resolve("tree.json"), export(TOP));
    ClientOptions plain = ClientOptions.defaults();
    Target target =
        Target.of(
            tools.server.connectString(),
            login.isEmpty() ? plain : plain.withCredentials("digest", login.getBytes(UTF_8)));
    try (ConclaveClient own = target.connect().join()) {
      TreeSession direct = DirectSession.of(target, own, DirectSession.Meter.NONE);
      for (int writes = 1; ; writes++) {
        String parent = TOP + "-" + writes;
        String to = parent + "/copy";
        try {
          write(job, new Interruption(writes, kills).of(direct), file, to);
          assertThat(writes).isGreaterThan(5);
          return;
        } catch (CancellationException expected) {
          String[] again =
              job.equals("copy")
                  ? new String[] {"copy", TOP, to, "--yes"}
                  : new String[] {"shell", "import", "-u", file.toString(), to};
          tools.run(captured, 0, login, again);
        }
        assertEqualTrees(TOP, to);
        if (!kills) {
          assertThat(client.getAcl(parent).join().orThrow()).isEqualTo(Acl.READ_ONLY);
        }
      }
    }
  }

  private void write(String job, TreeSession session, Path file, String to) throws IOException {
    if (job.equals("copy")) {
      try (Copy copy =
          new Copy(new Place(session, TOP), new Place(session, to), Kinds.KEEP_IF_POSSIBLE)) {
        copy.write(100);
      }
    } else {
      try (InputStream in = Files.newInputStream(file);
          ExportContent content = ExportContent.read(in, Memory.UNLIMITED);
          Import work = new Import(session, content.znodes(), to, Import.Existing.FAIL)) {
        work.write();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"copy", "import", "undo", "httpImport", "httpUndo"})
  void aRepetitionCompletesAfterAQuotaHasStoppedTheWriter(String job) throws IOException {
    String limited = TOP + "-limited";
    String to = limited + "/tree";
    client.ensurePath(limited).join();
    createTree(to);
    String moment = tools.moment();
    String text = export(to);
    client.deleteTree(to).join();
    if (job.equals("copy")) {
      createTree(TOP);
    }
    String file = Files.writeString(dir.resolve("tree.json"), text).toString();
    run(0, "shell", "setquota", "-N", "4", limited);
    for (int exitCode : List.of(1, 0)) {
      switch (job) {
        case "copy" -> run(exitCode, "copy", TOP, to, "-y");
        case "import" -> run(exitCode, "shell", "import", "-u", file, to);
        case "undo" -> run(exitCode, "undo", to, "--to", moment, "-y");
        case "httpUndo" -> tools.http(200, ANONYMOUS, "POST", "undo" + to + "?to=" + moment, "");
        default -> {
          String url = "imports" + to + "?existing=overwrite";
          tools.http(exitCode == 0 ? 200 : 507, ANONYMOUS, "POST", url, text);
          if (exitCode == 1) {
            // The extra entry serves only the same import.
            tools.http(403, ANONYMOUS, "POST", url, text.replace("/a/2", "/a/other"));
          }
        }
      }
      if (exitCode == 1) {
        if (!job.startsWith("http")) {
          assertThat(captured.out() + captured.err()).contains("extra ACL entry");
        }
        run(1, "create", to + "/a/intruder");
        run(0, "shell", "delquota", limited);
      }
    }
    for (String path : List.of("", "/a", "/a/2", "/b", "/b/1")) {
      assertThat(client.getAcl(to + path).join().orThrow()).isEqualTo(Acl.READ_ONLY);
    }
  }

  @Test
  void anImportLeavesEqualZnodesAlone() throws IOException {
    createReadOnly(TOP);
    String text = export(TOP);
    String file = Files.writeString(dir.resolve("one.json"), text).toString();
    assertThat(run(0, "shell", "import", "-u", "-n", file)).isEmpty();
    assertThat(run(0, "shell", "import", "-u", file)).isEqualTo("0 created, 1 set.\n");
    tools.http(200, ANONYMOUS, "POST", "imports" + TOP + "?existing=overwrite", text);
    client.setData(TOP, new byte[] {'y'}).join().orThrow();
    assertThat(run(0, "shell", "import", "-u", "-n", file)).contains("would set");
  }

  @ParameterizedTest
  @CsvSource({"copy,31", "copy,17", "undo,31", "undo,17"})
  void deletionsMakeRoomInAQuota(String job, int permissions) {
    String big = TOP + "-big";
    for (String path : List.of(TOP + "/a", TOP + "/b", big + "/a", big + "/b")) {
      client.ensurePath(path).join();
    }
    String moment = tools.moment();
    for (String name : List.of("/a", "/b")) {
      client.delete(big + name).join().orThrow();
      client.ensurePath(big + name + "-stale").join();
    }
    client.setAcl(big, List.of(new Acl(permissions, Id.ANYONE)), -1).join().orThrow();
    run(0, "shell", "setquota", "-N", "3", big);
    if (job.equals("copy")) {
      run(0, "copy", TOP, big, "--yes", "--force");
    } else {
      run(0, "undo", big, "--to", moment, "--yes");
    }
    assertThat(client.getChildren(big).join().orThrow().names()).containsOnly("a", "b");
    assertThat(client.getAcl(big).join().orThrow()).isEqualTo(Acl.OPEN);
  }

  @Test
  void aRaisedQuotaIsCopiedBeforeItsZnodes() {
    client.ensurePath(TOP + "/a").join();
    run(0, "shell", "setquota", "-N", "2", TOP);
    run(0, "copy", TOP, "/copy");
    run(0, "shell", "setquota", "-N", "3", TOP);
    client.ensurePath(TOP + "/b").join();
    run(0, "copy", TOP, "/copy");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-r /zookeeper -n", "-r /zookeeper", "-n /zookeeper/config"})
  void theServersOwnZnodesCantBeDeleted(String words) {
    assertThat(run(1, ("delete " + words).split(" "))).isEmpty();
    assertThat(captured.err()).contains("belongs to the servers");
  }

  @Test
  void aDeletionThatAnAclRefusesAdvisesALogin() {
    createTree(TOP);
    run(1, "delete", "-r", TOP);
    assertThat(captured.err()).contains("--auth").doesNotContain("again", "Another client");
  }

  @Test
  void aClosedDestinationNamesItsOption() {
    try (TestServer stopped = TestServer.start()) {
      String closed = stopped.connectString();
      stopped.stop();
      run(3, "copy", TOP, "--to", closed);
      assertThat(captured.err()).contains("--to host:port").doesNotContain("--server");
    }
  }

  @Test
  void copyAndUndoHaveTheUsualOptions() {
    createTree(TOP);
    run(0, "undo", TOP, "--to", tools.moment(), "-n");
    run(0, "copy", TOP, TOP + "-copy", "-n", "--connect-within", "5s");
    assertThat(client.exists(TOP + "-copy").join()).isEmpty();
  }

  @Test
  void onlyLargeJobsOfTheConsoleNeedATemporaryDirectory() {
    createTree(TOP);
    String text = export(TOP);
    String large = text.replace("\"data\":\"x\"", "\"data\":\"" + "x".repeat(900_000) + "\"");
    String before = System.setProperty("java.io.tmpdir", dir.resolve("missing").toString());
    try {
      assertThat(tools.http(200, ANONYMOUS, "GET", "exports" + TOP, "")).isEqualTo(text);
      tools.http(200, ANONYMOUS, "POST", "imports" + TOP + "-small", text);
      assertThat(tools.http(429, ANONYMOUS, "POST", "imports" + TOP + "-large", large))
          .contains("the directory does not exist", "java.io.tmpdir");
    } finally {
      System.setProperty("java.io.tmpdir", before);
    }
    assertThat(client.exists(TOP + "-large").join()).isEmpty();
  }
}
