package conclave.client;

import static conclave.protocol.CreateMode.PERSISTENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.testkit.TestServer;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class DefaultAclTest {
  private static TestServer server;
  private static ConclaveClient owner;
  private static ConclaveClient stranger;

  @BeforeAll
  static void start() {
    server = TestServer.start();
    owner =
        ConclaveClient.builder(server.connectString() + "/apps/shop")
            .credentials("digest", "ann:secret".getBytes(UTF_8))
            .defaultAcl(List.of(new Acl(Acl.ALL, new Id("auth", ""))))
            .connectBlocking();
    stranger = ConclaveClient.builder(server.connectString()).connectBlocking();
    owner.blocking().ensurePath("/");
  }

  @AfterAll
  static void stop() {
    owner.close();
    stranger.close();
    server.close();
  }

  private static void assertPrivate(String... paths) {
    for (String path : paths) {
      assertThatThrownBy(() -> stranger.blocking().getData("/apps" + path))
          .as(path)
          .hasMessageContaining("NO_AUTH");
    }
  }

  @Test
  void everyMethodWithoutAnAclUsesTheDefault() {
    owner.create("/a", null, PERSISTENT).join().orThrow();
    owner.blocking().create("/b", null, PERSISTENT);
    owner.throwing().create("/c", null, PERSISTENT).join();
    owner.transaction().create("/d", null, PERSISTENT).commit().join().orThrow();
    owner.inThisSession().createWithParents("/e/x", null, PERSISTENT).join().orThrow();
    owner.blocking().createWithParents("/f/x", null, PERSISTENT);
    owner.throwing().createWithParents("/g/x", null, PERSISTENT).join();
    owner.blocking().ensurePath("/h/x");
    owner.ensureContainer("/i/x").join();
    owner.ensureContainerWithDisposableParents("/j/x").join();

    assertPrivate("", "/shop", "/shop/a", "/shop/b", "/shop/c", "/shop/d");
    for (String parent : List.of("e", "f", "g", "h", "i", "j")) {
      assertPrivate("/shop/" + parent, "/shop/" + parent + "/x");
    }
  }

  @Test
  void givenAclAppliesToTheZnodeButNotToItsParents() {
    owner.blocking().createWithParents("/closed/open", null, PERSISTENT, Acl.OPEN);

    assertPrivate("/shop/closed");
    assertThat(stranger.blocking().getAcl("/apps/shop/closed/open")).isEqualTo(Acl.OPEN);
  }

  @Test
  void znodesAreOpenWithoutADefault() {
    stranger.blocking().createWithParents("/public/x", null, PERSISTENT);

    assertThat(stranger.blocking().getAcl("/public")).isEqualTo(Acl.OPEN);
    assertThat(stranger.blocking().getAcl("/public/x")).isEqualTo(Acl.OPEN);
  }

  @Test
  void emptyDefaultIsRefused() {
    assertThatThrownBy(() -> ClientOptions.defaults().withDefaultAcl(List.of()))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
