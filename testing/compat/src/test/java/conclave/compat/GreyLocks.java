package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.Command;
import conclave.harness.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;

/**
 * A lock of Curator and one of {@code conclave lock}. Their holders know only the faulty member,
 * and a contender for each waits at a healthy one.
 */
final class GreyLocks {
  private final Path home;
  private volatile boolean holderBelieves = true;
  private volatile boolean hasPassed;
  private volatile boolean hasOverlapped;

  GreyLocks(
      Path home,
      GreyMember faulty,
      CuratorFramework holder,
      GreyMember healthy,
      CuratorFramework contender)
      throws Exception {
    this.home = home;
    run(faulty, "exec flock -F resource sh -c 'touch held; exec sleep 600'");
    Await.until(
        "the command holds its lock",
        GreyScenario.WAIT_MS,
        () -> Files.exists(home.resolve("held")));
    run(healthy, "flock -n resource true || touch overlap; touch passed");
    new InterProcessMutex(holder, "/curator").acquire();
    AtomicBoolean isLost = new AtomicBoolean();
    holder
        .getConnectionStateListenable()
        .addListener((client, state) -> {
          isLost.compareAndSet(false, state == ConnectionState.LOST);
          holderBelieves = state.isConnected() && !isLost.get();
          noteOverlap();
        });
    Executors.newSingleThreadExecutor()
        .submit(() -> {
          new InterProcessMutex(contender, "/curator").acquire();
          hasPassed = true;
          noteOverlap();
          return null;
        });
    for (String path : List.of("/command", "/curator")) {
      Await.until(
          "a contender for " + path,
          GreyScenario.WAIT_MS,
          () -> contender.getChildren().forPath(path).size() == 2);
    }
  }

  private void noteOverlap() {
    if (hasPassed && holderBelieves) {
      hasOverlapped = true;
    }
  }

  private void run(GreyMember at, String script) throws IOException {
    List<String> java =
        Jvm.conclaveFrom(Target.CONCLAVE.classPath(), "-Djdk.net.hosts.file=/dev/null");
    Command.of(java, "lock", "--connect-within=180", "--server", at.address())
        .with("--session-timeout=" + GreyClients.SESSION_MS, "/command", "sh", "-c", script)
        .in(home)
        .start(home.resolve("lock-" + at.host + ".log"));
  }

  /** How many of the two locks their contenders have got. */
  int passed() {
    return (hasPassed ? 1 : 0) + (Files.exists(home.resolve("passed")) ? 1 : 0);
  }

  void assertNoOverlap() {
    assertThat(hasOverlapped).as("two holders of Curator's lock").isFalse();
    assertThat(home.resolve("overlap")).doesNotExist();
  }
}
