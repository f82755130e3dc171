package conclave.cli;

import static conclave.cli.SubtreeTools.ANONYMOUS;
import static conclave.cli.SubtreeTools.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.Target;
import conclave.admin.subtree.Copy;
import conclave.admin.subtree.DirectSession;
import conclave.admin.subtree.Place;
import conclave.admin.subtree.TreeSession;
import conclave.cli.common.Captured;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.protocol.SequenceCounter;
import conclave.protocol.Stat;
import conclave.recipes.json.Json;
import conclave.server.auth.Identities;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(300)
class CopyCommandTest {
  private static final List<Acl> OWNED =
      List.of(new Acl(Acl.ALL, new Id("digest", Identities.digest("SHA1", OWNER))));

  @AutoClose private static final SubtreeTools FROM = new SubtreeTools();
  @AutoClose private static final SubtreeTools TO = new SubtreeTools();

  @RegisterExtension final Captured captured = new Captured();
  private final InputStream realIn = System.in;

  @AfterEach
  void restoreInput() {
    System.setIn(realIn);
  }

  private String copy(int exitCode, String... words) {
    List<String> all = new ArrayList<>(List.of("copy", "--to", TO.server.connectString()));
    all.addAll(List.of(words));
    return FROM.run(captured, exitCode, ANONYMOUS, all.toArray(String[]::new));
  }

  private static long zxid(SubtreeTools tools) {
    return Long.decode(tools.moment());
  }

  @Test
  void aCounterOfABillionTakesAFewTransactions() {
    String marker = "/blocks/" + SequenceCounter.nameThatRaisesTo(1_000_000_000);
    FROM.client.ensurePath(marker).join();
    FROM.client.delete(marker).join();
    long before = zxid(TO);
    assertThat(copy(0, "/blocks")).contains("setCounter /blocks to 1000000000", "is complete");
    assertThat(zxid(TO) - before).isLessThan(10);
    assertThat(TO.enqueue("/blocks")).isEqualTo(1_000_000_000);
  }

  @Test
  void aRepeatedCopyAsksBeforeItOverwritesOrDeletes() {
    FROM.queue("/app/queue", 3, 0);
    assertThat(copy(0, "/app", "--dry-run")).contains("create /app/queue/i-0000000002");
    assertThat(TO.client.exists("/app").join()).isEmpty();
    copy(0, "/app");

    FROM.client.delete("/app/queue/i-0000000000").join();
    FROM.queue("/app/queue", 4, 3);
    FROM.client.setData("/app", new byte[] {1}).join();
    FROM.client.setAcl("/app/queue", List.of(new Acl(Acl.READ | Acl.ADMIN, Id.ANYONE)), -1).join();
    System.setIn(InputStream.nullInputStream());
    assertThat(copy(1, "/app")).contains("world:anyone:cdrwa -> world:anyone:ra", "[y/N]");
    assertThat(Json.parseObject(copy(1, "/app", "--json"))).containsEntry("total", 4L);
    assertThat(Json.parseObject(copy(0, "/app", "--json", "--yes")))
        .containsEntry("written", 4L)
        .containsEntry("complete", true)
        .containsEntry("remaining", List.of());

    // The parent is read-only now, and keeps its ACL.
    FROM.client.delete("/app/queue/i-0000000001").join();
    FROM.queue("/app/queue", 2, 1);
    copy(0, "/app", "-y");
    assertThat(TO.enqueue("/app/queue")).isEqualTo(9);
    assertThat(copy(0, "/app", "-y")).contains("can't be lowered to 9");
  }

  @Test
  void quotasFollowTheirZnodesBetweenChroots() {
    FROM.queue("/tenant/limited/queue", 3, 1);
    FROM.run(captured, 0, ANONYMOUS, "shell", "setquota", "-N", "3", "/tenant/limited/queue");
    String[] command = {
      "copy",
      "/limited",
      "--server",
      FROM.server.connectString() + "/tenant",
      "--to",
      TO.server.connectString() + "/new/home"
    };
    assertThat(Main.execute(command)).as(captured::out).isZero();
    assertThat(TO.run(captured, 0, ANONYMOUS, "shell", "listquota", "/new/home/limited/queue"))
        .contains("countHardLimit=3", "count=3,");
    assertThat(Main.execute(command)).isZero();
    assertThat(captured.out()).contains("Nothing to write");

    assertThat(copy(1, "/tenant/limited", "/new/home/limited/queue/x", "--dry-run"))
        .contains("can't be nested");
  }

  @Test
  void whatCantBeCopiedIsNamedAndLeftAlone() {
    FROM.client.ensurePath("/mixed/open").join();
    FROM.client.create("/mixed/live", null, CreateMode.EPHEMERAL).join();
    FROM.client.create("/mixed/closed", null, CreateMode.PERSISTENT, OWNED).join();
    TO.client.ensurePath("/mixed/closed/kept").join();
    assertThat(copy(1, "/mixed", "-y"))
        .contains("/mixed/live: it is ephemeral", "/mixed/closed: no permission", "INCOMPLETE");
    assertThat(TO.client.exists("/mixed/closed/kept").join()).isPresent();
    assertThat(TO.client.exists("/mixed/open").join()).isPresent();
  }

  @Test
  void theDestinationHasItsOwnCredentialsAndLacksRoomForAFullZnode(@TempDir Path dir)
      throws IOException {
    FROM.queue("/sized", 300, 0);
    FROM.client.ensurePath("/sized/big").join();
    FROM.client.setData("/sized/big", new byte[0xfffff - 20 - "/sized/big".length()]).join();
    try (TestServer other = TestServer.start();
        ConclaveClient client = ConclaveClient.connect(other.connectString()).join()) {
      client.create("/home", null, CreateMode.PERSISTENT, OWNED).join().orThrow();
      Path profile =
          Files.writeString(
              dir.resolve("profile"), "server=" + other.connectString() + "\nauth=digest:" + OWNER);
      assertThat(
              FROM.run(
                  captured,
                  1,
                  ANONYMOUS,
                  "copy",
                  "/sized",
                  "/home/s",
                  "--to-profile",
                  profile.toString()))
          .contains("/home/s/big: it exceeds");
      assertThat(client.getChildren("/home/s").join().orThrow().names()).hasSize(300);
    }
  }

  @Test
  void unclearPlacesAreRefused() {
    FROM.client.ensurePath("/nested/inner").join();
    for (String paths :
        List.of(
            "/nested/inner /nested",
            "/nested /nested/x",
            "/ /x",
            "/nested",
            "/zookeeper /x",
            "/nested x")) {
      FROM.run(captured, 2, ANONYMOUS, ("copy -y " + paths).split(" "));
    }
    copy(1, "/missing");
    assertThat(captured.err()).contains("/missing does not exist");
  }

  /** Keeper's cversion also counts the changes of children's data. */
  @Test
  void aCounterIsRaisedAlthoughKeepersStatExceedsIt() {
    FROM.queue("/keeper-queue", 7, 6);
    try (SubtreeTools keeper = new SubtreeTools()) {
      keeper.client.ensurePath("/keeper/api_version").join();
      keeper.queue("/keeper-queue", 2, 2);
      TreeSession direct = session(keeper);
      TreeSession inflated =
          (TreeSession)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {TreeSession.class},
                  (proxy, method, arguments) ->
                      method.getName().equals("node")
                          ? direct.node((String) arguments[0]).thenApply(CopyCommandTest::inflate)
                          : method.invoke(direct, arguments));
      try (Copy copy =
          new Copy(
              new Place(session(FROM), "/keeper-queue"), new Place(inflated, "/keeper-queue"))) {
        copy.write(100);
        assertThat(copy.steps()).isZero();
      }
      assertThat(keeper.enqueue("/keeper-queue")).isEqualTo(7);
    }
  }

  private static TreeSession session(SubtreeTools tools) {
    return DirectSession.of(
        Target.of(tools.server.connectString()), tools.client, DirectSession.Meter.NONE);
  }

  private static Node inflate(Node node) {
    Stat s = node.stat();
    return new Node(
        node.data(),
        new Stat(
            s.czxid(),
            s.mzxid(),
            s.ctimeMs(),
            s.mtimeMs(),
            s.version(),
            s.cversion() + 100,
            s.aversion(),
            s.ephemeralOwner(),
            s.dataLength(),
            s.numChildren(),
            s.pzxid()));
  }
}
