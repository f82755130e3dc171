package conclave.cli;

import static conclave.cli.SmallServer.create;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.ChildFilter;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Reads that meet a znode which the client may not see. */
@Tag("full")
class UnreadableZnodesTest {
  private static SmallServer server;

  @RegisterExtension final Captured captured = new Captured();

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    server = new SmallServer(dir, 128);
    assertThat(server.etcd("kv/put", "{\"key\":\"YQ==\"}")).isTrue();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void refusedListInAMultiReadSetsNoWatch() throws IOException {
    RawClient client = server.session();
    client.ok(create("/a", 0));
    client.ok(
        new Request.Create(
            OpCode.CREATE, "/a/secret", null, List.of(new Acl(Acl.ADMIN, Id.ANYONE)), 0, 0));
    client.ok(
        new Request.MultiRead(
            List.of(
                new Request.FilteredList(
                    OpCode.LIST_WITH_DATA, "/a", true, ChildFilter.ALL, true, true),
                new Request.Exists("/a/new", true))));
    client.ok(create("/a/new", 0));
    assertThat(client.events()).extracting(frame -> frame.event().path()).containsExactly("/a/new");
  }

  @Test
  void znodeOfTheKeysIsEmpty() throws IOException {
    RawClient client = server.session();
    assertThat(
            client
                .ok(new Request.GetChildren(OpCode.GET_CHILDREN, Paths.KEYS, false))
                .body()
                .readInt())
        .isZero();
    assertThat(client.ok(new Request.GetData(Paths.KEYS, false)).body().readInt()).isZero();
  }

  @Test
  void exportsAndRecursiveChangesSkipTheZnodeOfTheKeys() throws Exception {
    String servers = server.connectString();
    assertThat(server.get(server.consolePort, "/api/v1/exports/zookeeper").body())
        .contains("/quota")
        .doesNotContain("/keys");
    assertThat(CommandsAgainstAServer.runAt(servers, "shell", "export", Paths.ZOOKEEPER)).isZero();
    assertThat(CommandsAgainstAServer.runAt(servers + Paths.ZOOKEEPER, "shell", "export", "/"))
        .isZero();
    assertThat(captured.out()).contains("/quota").doesNotContain("/keys");
    assertThat(
            CommandsAgainstAServer.runAt(
                servers, "shell", "setAcl", "-R", Paths.KEYS, "world:anyone:r"))
        .isZero();
  }
}
