package conclave.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Unchanged applications in their own subtree, with Conclave's settings {@code protect.*}. */
@Tag("full")
@Timeout(300)
final class ProtectedSubtreeTest {
  @Test
  void curatorAndKazooEnsureTheirPaths(@TempDir Path folder) throws Exception {
    ServerSpec spec =
        ServerSpec.full()
            .with("protect.root", "true")
            .with("protect.subtrees", "true")
            .with("DigestAuthenticationProvider.superDigest", digest("super"));
    try (ServerProcess server = ServerProcess.start(Target.CONCLAVE, spec);
        CuratorFramework admin = connect(server.connectString(), "super");
        CuratorFramework app = connect(server.connectString(), "app");
        CuratorFramework chrooted = connect(server.connectString() + "/app", "app");
        CuratorFramework other = connect(server.connectString(), "other")) {
      ACL owner =
          new ACL(ZooDefs.Perms.ALL & ~ZooDefs.Perms.ADMIN, new Id("digest", digest("app")));
      admin.create().withACL(new ArrayList<>(List.of(owner))).forPath("/app");

      app.create().creatingParentsIfNeeded().forPath("/app/a/b/c");
      app.createContainers("/app/containers/a");
      app.usingNamespace("app/namespace").create().creatingParentsIfNeeded().forPath("/a/b");
      chrooted.create().creatingParentContainersIfNeeded().forPath("/chroot/a");
      assertThatThrownBy(() -> app.create().forPath("/app"))
          .isInstanceOf(KeeperException.NodeExistsException.class);
      assertThat(KazooTest.runScript(folder, "/kazoo_subtree.py", server.connectString()))
          .endsWith("the subtree works\n0\n");

      assertThatThrownBy(() -> other.getData().forPath("/app/a/b/c"))
          .isInstanceOf(KeeperException.NoAuthException.class);
    }
  }

  private static String digest(String user) throws Exception {
    return DigestAuthenticationProvider.generateDigest(user + ":secret");
  }

  private static CuratorFramework connect(String servers, String user) {
    CuratorFramework client =
        CuratorFrameworkFactory.builder()
            .connectString(servers)
            .authorization("digest", (user + ":secret").getBytes(UTF_8))
            .ensembleTracker(false)
            .retryPolicy(new RetryOneTime(1))
            .build();
    client.start();
    return client;
  }
}
