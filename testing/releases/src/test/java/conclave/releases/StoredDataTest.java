package conclave.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import conclave.client.BlockingClient;
import conclave.client.ConclaveClient;
import conclave.client.RefusedException;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.server.ConclaveServer;
import conclave.testkit.TestEnsemble;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The data directories of all releases open whole, and what they contain still has its effect. */
@Tag("full")
final class StoredDataTest {
  static Stream<Arguments> standaloneDirectories() throws IOException {
    return Release.all().stream()
        .flatMap(release ->
            Stream.of(
                arguments(release, StoredData.STOPPED), arguments(release, StoredData.RUNNING)));
  }

  @ParameterizedTest
  @MethodSource("standaloneDirectories")
  void standaloneDirectoryOpensWhole(Release release, String name) throws Exception {
    try (TestServer server = TestServer.start(StoredData.SETTINGS)) {
      server.stop();
      Archives.unpack(release.file(StoredData.ARCHIVE), name, server.dataDir());

      server.restart();
      assertWhole(server.server(), release, false);
      // The second start reads what the first has written.
      server.restart();
      assertWhole(server.server(), release, false);
      assertInEffect(server.server(), release);
    }
  }

  @ParameterizedTest
  @MethodSource("conclave.releases.Release#all")
  void directoriesOfMembersOpenWhole(Release release) throws Exception {
    try (TestEnsemble ensemble = TestEnsemble.start(StoredData.MEMBERS, StoredData.SETTINGS)) {
      ensemble.members().forEach(ensemble::stopMember);
      for (long id : ensemble.members()) {
        Archives.unpack(
            release.file(StoredData.ARCHIVE), StoredData.MEMBER + id, ensemble.dataDir(id));
      }

      ensemble.members().forEach(ensemble::startMember);
      ensemble.awaitServing();

      for (long id : ensemble.members()) {
        assertWhole(ensemble.server(id), release, true);
      }
      assertInEffect(ensemble.server(1), release);
    }
  }

  private static void assertWhole(ConclaveServer server, Release release, boolean isEnsemble)
      throws IOException, InterruptedException {
    try (ConclaveClient client = Znodes.connectAsOwner(address(server))) {
      assertThat(Znodes.describe(client).toString())
          .isEqualTo(Files.readString(StoredData.znodesFile(release, isEnsemble)));
    }
    if (hasKeys(release)) {
      assertThat(StoredData.keys(server).logIn("root").describe().toString())
          .isEqualTo(Files.readString(StoredData.keysFile(release)));
    }
  }

  private static void assertInEffect(ConclaveServer server, Release release)
      throws IOException, InterruptedException {
    try (ConclaveClient anonymous = ConclaveClient.connect(address(server)).join()) {
      for (String part : StoredData.PARTS) {
        assertZnodesInEffect(anonymous, "/" + part);
      }
      // The quota for this address allows one watch, and takes effect within a second.
      anonymous.existsAndWatch("/log").join();
      AtomicInteger number = new AtomicInteger();
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertRefused(
                  anonymous.existsAndWatch("/" + number.incrementAndGet()),
                  ErrorCode.BAD_ARGUMENTS));
    }
    if (hasKeys(release)) {
      for (String user : StoredData.keys(server).logIn("root").users()) {
        if (user.endsWith("_bcrypt")) {
          StoredData.keys(server).logIn(user);
        }
      }
      for (String user : StoredData.PARTS) {
        Keys keys = StoredData.keys(server);
        assertThat(keys.mayRead(user + "/changed")).as("without a login").isFalse();
        keys.logIn(user).put(user + "/new", "value", 0);
        assertThat(keys.mayRead("elsewhere")).as("outside of the role").isFalse();
      }
    }
  }

  private static void assertZnodesInEffect(ConclaveClient anonymous, String root) {
    BlockingClient blocking = anonymous.blocking();
    assertRefused(anonymous.getData(root + "/private"), ErrorCode.NO_AUTH);
    assertRefused(
        anonymous.create(root + "/limited/more", null, CreateMode.PERSISTENT),
        ErrorCode.QUOTA_EXCEEDED);
    // One znode more than it has children was created, and deleted.
    int created = blocking.getChildren(root).size() + 1;
    assertThat(blocking.create(root + "/n", null, CreateMode.PERSISTENT_SEQUENTIAL).path())
        .isEqualTo("%s/n%010d", root, created);
  }

  private static void assertRefused(CompletableFuture<?> request, ErrorCode code) {
    assertThatThrownBy(request::join)
        .cause()
        .isInstanceOfSatisfying(RefusedException.class, e -> assertThat(e.error()).isEqualTo(code));
  }

  /** 0.1.0 doesn't serve etcd's API. */
  private static boolean hasKeys(Release release) {
    return !release.version().equals("0.1.0");
  }

  private static String address(ConclaveServer server) {
    return "127.0.0.1:" + server.clientPort();
  }
}
