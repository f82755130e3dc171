package conclave.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import conclave.harness.Jvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The files of {@code conclave etcd} under steady updates, also with a backup. */
@Tag("full")
@Timeout(600)
class EtcdDirectorySizeTest {
  @RegisterExtension final Captured captured = new Captured();
  @AutoClose private ChildProcess server;
  @AutoClose private ChildProcess follow;
  private final int port = FreePorts.next();
  @TempDir Path home;

  @BeforeEach
  void startServer() throws Exception {
    String client = "http://127.0.0.1:" + port;
    String peer = "http://127.0.0.1:" + FreePorts.next();
    server =
        Command.of(Jvm.conclave("-Xmx128m"), "etcd", "--data-dir", home.resolve("data"))
            .with("--listen-client-urls", client, "--advertise-client-urls", client)
            .with("--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer)
            .variable("CONCLAVE_SNAP_COUNT", 4)
            .variable("CONCLAVE_AUTOPURGE_RESERVE_BYTES", 0)
            .start(home.resolve("server.log"));
    Await.until("the first write", 120_000, () -> put("first"));
  }

  @Test
  void threeCheckpointsStayAndAPausedFollowHasNoGap() throws Exception {
    String repository = home.resolve("repository").toString();
    follow =
        Command.of(Jvm.conclave("-Xmx128m"), "backup", "follow", home.resolve("data"), repository)
            .with("--standalone", "--spool", home.resolve("spool"))
            .start(home.resolve("follow.log"));
    Await.until("the backup follows", 120_000, () -> follow.log().contains("Following after"));
    follow.pause();
    List<String> unread = files("log.");
    replaceCheckpoints();
    assertThat(put("last")).isTrue();
    follow.resume();
    Await.until(
        "the backup has the last write",
        120_000,
        () -> {
          captured.reset();
          Main.execute("get", "--key", "k", "--from", repository);
          return captured.out().contains("last");
        });
    assertThat(follow.log()).containsOnlyOnce("Took a full backup");

    replaceCheckpoints();
    assertThat(files("log."))
        .as("after the backup has read them")
        .doesNotContainAnyElementsOf(unread);

    follow.kill();
    unread = files("log.");
    replaceCheckpoints();
    assertThat(files("log.")).as("after the backup's end").doesNotContainAnyElementsOf(unread);
  }

  /** Writes until no checkpoint needs the present logs. */
  private void replaceCheckpoints() throws Exception {
    Set<String> seen = new HashSet<>(files("keys."));
    int wanted = seen.size() + 8;
    Await.until(
        "new checkpoints",
        120_000,
        () -> put("update") && seen.addAll(files("keys.")) && seen.size() >= wanted);
    Await.until(
        "three checkpoints", () -> files("keys.").size() == 3 && files("snapshot.").size() == 3);
  }

  private boolean put(String value) {
    String encoded = Base64.getEncoder().encodeToString(value.getBytes(UTF_8));
    String body = "{\"key\":\"aw==\",\"value\":\"%s\"}".formatted(encoded);
    try {
      return Http.at(port).sendToEtcd("POST", "/v3/kv/put", body).statusCode() == 200;
    } catch (IOException notListening) {
      return false;
    }
  }

  private List<String> files(String prefix) {
    return Stream.of(home.resolve("data/member/version-2").toFile().list())
        .filter(name -> name.startsWith(prefix))
        .toList();
  }
}
