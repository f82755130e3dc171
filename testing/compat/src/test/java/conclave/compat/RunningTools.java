package conclave.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.HttpEndpoint;
import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** The commands that keep running beside a secure ensemble: a backup, a controller, a console. */
final class RunningTools {
  private final ManualEnsemble ensemble;
  private final int controllerPort = FreePorts.next();
  private final int consolePort = FreePorts.next();
  private final List<ChildProcess> processes = new ArrayList<>();
  private int marks;

  RunningTools(ManualEnsemble ensemble) {
    this.ensemble = ensemble;
  }

  void restart() throws Exception {
    stop();
    ensemble.writeFailoverFile(controllerPort);
    for (String line :
        List.of(
            ManualEnsemble.line("certificates.md", "backup follow")
                .replace("/mnt/backup", "repository"),
            "conclave failover --profile solr/client.profile --node one failover.yaml",
            "conclave console --profile admin.profile --port " + consolePort)) {
      processes.add(ensemble.start(line));
    }
  }

  void stop() {
    processes.forEach(ChildProcess::stop);
    processes.clear();
  }

  /** Fails unless the backup stores a new znode, the console shows it, and a node is active. */
  void check(String step) throws Exception {
    String mark = "/solr/mark-" + marks++;
    ensemble.run(0, "conclave create --profile admin.profile " + mark);
    await(
        step + ": the backup has " + mark,
        () -> ensemble.start("conclave get --from repository " + mark).awaitEnd() == 0);
    await(step + ": the console shows " + mark, () -> consoleStatus(mark, password()) == 200);
    await(step + ": a node is active", this::isActive);
  }

  private void await(String what, Callable<Boolean> condition) throws Exception {
    Await.until(
        what,
        120_000,
        () -> {
          processes.forEach(process -> assertThat(process.alive()).as(process::log).isTrue());
          return condition.call();
        });
  }

  String password() throws Exception {
    return Files.readString(ensemble.home.resolve("admin/password")).strip();
  }

  /** Returns the console's HTTP status for the super user's look at a znode; 0 without any. */
  int consoleStatus(String path, String password) throws Exception {
    String url = "http://127.0.0.1:" + consolePort + "/api/v1/znodes" + path;
    ChildProcess curl =
        ensemble.start(
            List.of(
                "curl", "-so", "/dev/null", "-w", "%{http_code}", "-u", "super:" + password, url));
    curl.awaitEnd();
    return Integer.parseInt(curl.log().strip());
  }

  private boolean isActive() {
    URI url = URI.create("http://127.0.0.1:" + controllerPort);
    try (var status = new HttpEndpoint(url, null).get("/status", 20_000)) {
      return new String(status.body().readAllBytes(), UTF_8).contains("\"service\":\"ACTIVE\"");
    } catch (IOException notYet) {
      return false;
    }
  }
}
