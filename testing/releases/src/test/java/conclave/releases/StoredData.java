package conclave.releases;

import static org.awaitility.Awaitility.await;

import conclave.client.ConclaveClient;
import conclave.server.ConclaveServer;
import conclave.testkit.TestEnsemble;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes the data directories of a release, and a description of their contents. They have
 * everything twice: in a snapshot, and in the log after it.
 */
final class StoredData {
  static final String ARCHIVE = "data.zip";
  static final List<String> PARTS = List.of("snapshot", "log");

  /** A standalone server's directory after an orderly stop, and while the server runs. */
  static final String STOPPED = "stopped";

  static final String RUNNING = "running";

  /** The directory of a member, followed by its id. */
  static final String MEMBER = "member-";

  static final int MEMBERS = 3;

  /** A snapshot follows after 100 to 200 transactions; a part has about 50. */
  static final String[] SETTINGS = {
    "snapCount=200",
    "preAllocSize=4",
    "extendedTypesEnabled=true",
    "enforceQuota=true",
    "maxSessionTimeout=" + Znodes.SESSION_TIMEOUT_MS,
    "etcdClientPortAddress=127.0.0.1",
    "etcdClientPort=0"
  };

  private static final long COMPACTED_REVISION = 4;

  private StoredData() {}

  static Path znodesFile(Release release, boolean isEnsemble) {
    return release.file((isEnsemble ? "ensemble" : "standalone") + "-znodes.txt");
  }

  /** The same for a standalone server and an ensemble. */
  static Path keysFile(Release release) {
    return release.file("keys.txt");
  }

  static void record(Release release) throws IOException, InterruptedException {
    Path archive = release.file(ARCHIVE);
    Files.deleteIfExists(archive);
    try (TestServer server = TestServer.start(SETTINGS);
        ConclaveClient client = Znodes.connectAsOwner(server.connectString())) {
      fill(client, server.server(), List.of(server.dataDir()));
      Files.writeString(znodesFile(release, false), Znodes.describe(client).toString());
      Files.writeString(
          keysFile(release), keys(server.server()).logIn("root").describe().toString());
      Archives.pack(server.dataDir(), archive, RUNNING);
      server.stop();
      Archives.pack(server.dataDir(), archive, STOPPED);
    }
    try (TestEnsemble ensemble = TestEnsemble.start(MEMBERS, SETTINGS)) {
      long leader = ensemble.leader();
      ensemble.stopMember(leader);
      ensemble.startMember(leader);
      ensemble.awaitServing();
      recordMembers(ensemble, release);
    }
  }

  private static void recordMembers(TestEnsemble ensemble, Release release)
      throws IOException, InterruptedException {
    try (ConclaveClient client = Znodes.connectAsOwner(ensemble.connectString())) {
      fill(client, ensemble.server(1), ensemble.members().stream().map(ensemble::dataDir).toList());
      Files.writeString(znodesFile(release, true), Znodes.describe(client).toString());
      ensemble.members().forEach(ensemble::stopMember);
      for (long id : ensemble.members()) {
        Archives.pack(ensemble.dataDir(id), release.file(ARCHIVE), MEMBER + id);
      }
    }
  }

  static Keys keys(ConclaveServer server) {
    return new Keys(server.etcdClientPort());
  }

  /** Describes the znodes and keys of a server whose etcd users are enabled. */
  static Facts describe(ConclaveClient client, ConclaveServer server)
      throws IOException, InterruptedException {
    Facts facts = Znodes.describe(client);
    facts.addAll(keys(server).logIn("root").describe());
    return facts;
  }

  private static void fill(ConclaveClient client, ConclaveServer server, List<Path> directories)
      throws IOException, InterruptedException {
    Keys keys = keys(server);
    Znodes.write(client, "/snapshot");
    keys.write("snapshot", 100);
    keys.compact(COMPACTED_REVISION);
    writeUntilSnapshots(client, directories);
    Znodes.write(client, "/log");
    keys.write("log", 200);
    keys.enableUsers();
  }

  private static void writeUntilSnapshots(ConclaveClient client, List<Path> directories) {
    long first = client.blocking().setData("/snapshot", new byte[0], -1).mzxid();
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(5))
        .until(() -> {
          client.blocking().setData("/snapshot", new byte[0], -1);
          for (Path directory : directories) {
            if (newestSnapshotZxid(directory) < first) {
              return false;
            }
          }
          return true;
        });
  }

  private static long newestSnapshotZxid(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("version-2"))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("snapshot\\.\\p{XDigit}+"))
          .mapToLong(name -> Long.parseLong(name.substring("snapshot.".length()), 16))
          .max()
          .orElse(0);
    }
  }
}
