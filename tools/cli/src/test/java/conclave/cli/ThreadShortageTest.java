package conclave.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.client.ConclaveClient;
import conclave.client.ConnectionLostException;
import conclave.harness.Await;
import conclave.harness.ChildEnsemble;
import conclave.harness.ChildProcess;
import conclave.harness.ChildProcesses;
import conclave.harness.ChildServer;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import conclave.harness.Jvm;
import conclave.harness.RawClient;
import conclave.harness.ThreadLimit;
import conclave.protocol.CreateMode;
import conclave.protocol.Request;
import conclave.testkit.TestEnsemble;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A process that can start no thread for a while recovers, or exits. */
@Tag("full")
@Timeout(300)
class ThreadShortageTest {
  private static final Duration SHORTAGE = Duration.ofSeconds(5);
  private static final Duration PATIENCE = Duration.ofSeconds(40);

  @TempDir Path dir;
  @AutoClose private ChildProcesses processes;
  @AutoClose private TestServer server;

  @BeforeEach
  void prepare() {
    processes = new ChildProcesses(dir);
    server = TestServer.start("preAllocSize=64");
  }

  private static Command conclave() {
    return ThreadLimit.limitable(Jvm.conclave("-Xmx256m", "-Dconclave.log.level=INFO"));
  }

  /** Runs an action during a shortage that begins when the threads for look-ups have ended. */
  private static void duringShortage(ChildProcess process, Executable action) throws Throwable {
    try (ThreadLimit unused = new ThreadLimit(process)) {
      process.endsWithin(Duration.ofSeconds(2));
      action.execute();
      process.endsWithin(SHORTAGE);
    }
  }

  private static void write(int port, int count) throws IOException {
    try (RawClient client = RawClient.connect(port)) {
      for (int i = 0; i < count; i++) {
        client.ok(new Request.SetData("/", new byte[1], -1));
      }
    }
  }

  @Test
  void serverServesAndLogsAndThenAnswersWhatHasWaited() throws Throwable {
    try (ChildServer own = new ChildServer(dir.resolve("server"), FreePorts.next())) {
      Http admin = Http.at(FreePorts.next());
      Http etcd = Http.at(FreePorts.next());
      Path config =
          own.writeConfig(
              List.of(
                  "snapCount=20",
                  "preAllocSize=64",
                  "4lw.commands.whitelist=*",
                  "admin.enableServer=true",
                  "admin.serverAddress=127.0.0.1",
                  "admin.serverPort=" + admin.port(),
                  "etcdClientPortAddress=127.0.0.1",
                  "etcdClientPort=" + etcd.port()));
      own.start(
          conclave()
              .variable("JAVA_TOOL_OPTIONS", "-XX:ActiveProcessorCount=8")
              .with("server", config));
      own.awaitServing();
      Await.until("it is ready", () -> admin.get("/ready").statusCode() == 200);
      List<CompletableFuture<HttpResponse<String>>> waiting = new ArrayList<>();

      duringShortage(
          own,
          () -> {
            waiting.add(
                admin.sendAsync(
                    admin.request("GET", "/commands/dirs", ""),
                    HttpResponse.BodyHandlers.ofString()));
            waiting.add(
                etcd.sendAsync(
                    etcd.request(
                        "POST", "/v3/auth/user/add", "{\"name\":\"a\",\"password\":\"b\"}"),
                    HttpResponse.BodyHandlers.ofString()));
            for (int connection = 0; connection < 8; connection++) {
              write(own.port(), 10);
              assertThat(etcd.sendToEtcd("POST", "/v3/kv/put", "{\"key\":\"YQ==\"}").statusCode())
                  .isEqualTo(200);
            }
            Await.until("it logs", () -> own.log().contains("Can't start a thread"));
          });

      assertThat(waiting)
          .allSatisfy(answer -> assertThat(answer.join().statusCode()).isEqualTo(200));
      assertThat(own.word("dirs")).contains("datadir_size");
      assertThat(own.stop()).isZero();
    }
  }

  @Test
  @Tag("slow")
  void memberTakesPartInAnElection() throws Throwable {
    try (ChildEnsemble<ChildServer> ensemble = ChildEnsemble.in(dir, 3)) {
      for (int id : ensemble.ids()) {
        Path config =
            ensemble.configure(
                id,
                List.of(
                    "tickTime=2000",
                    "initLimit=10",
                    "syncLimit=5",
                    "preAllocSize=64",
                    "admin.enableServer=false"));
        // Names need look-ups.
        Files.writeString(config, Files.readString(config).replace("=127.0.0.1:", "=localhost:"));
        ensemble.server(id).start(conclave().with("server", config));
      }
      ensemble.awaitAllServing();
      int leader = ensemble.leader();
      ChildServer limited = ensemble.server(leader == 1 ? 2 : 1);

      duringShortage(limited, ensemble.server(leader)::kill);

      limited.awaitServing();
      write(limited.port(), 1);
      assertThat(limited.log()).doesNotContain("OutOfMemoryError");
    }
  }

  private ChildProcess startActiveController(Http status, String health) throws Exception {
    String text =
        """
        ensemble: localhost:%d
        parent: /failover
        secretFile: %s
        nodes:
          a: {address: "127.0.0.1:%3$d", controller: "127.0.0.1:%3$d"}
        health: {%4$s, interval: 200ms}
        hooks:
          becomeActive: {command: "true"}
          becomeStandby: {command: "true"}
        fencing:
          - graceful: {timeout: 1s}
        """
            .formatted(
                server.server().clientPort(),
                Files.writeString(dir.resolve("secret"), "secret"),
                status.port(),
                health);
    Path file = Files.writeString(dir.resolve("failover.yaml"), text);
    ChildProcess controller = processes.start(conclave().with("failover", file, "--node", "a"));
    Await.until(
        "it has started",
        60_000,
        () -> !controller.alive() || controller.log().contains("Its status"));
    assertThat(controller.alive()).as(controller.log()).isTrue();
    Await.until("it is active", () -> isActive(status));
    return controller;
  }

  private static boolean isActive(Http status) {
    try {
      return status.get("/status").body().matches("(?is).*\"elector\": ?\"active\".*");
    } catch (IOException e) {
      return false;
    }
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(
      strings = {"tcp: '127.0.0.1:%d'", "command: 'true'", "http: 'http://127.0.0.1:%d/status'"})
  void controllerBecomesActiveAgainOrExits(String health) throws Throwable {
    Http status = Http.at(FreePorts.next());
    ChildProcess controller = startActiveController(status, health.formatted(status.port()));

    duringShortage(
        controller,
        () -> {
          server.stop();
          server.restart();
        });

    Await.until("it is active or has ended", () -> !controller.alive() || isActive(status));
    if (controller.alive()) {
      try (ConclaveClient client = ConclaveClient.connect(server.connectString()).join()) {
        client
            .blocking()
            .create(
                "/failover/FailoverPaused", "by the test".getBytes(UTF_8), CreateMode.PERSISTENT);
      }
      Await.until("it notices a pause", () -> status.get("/status").body().contains("by the test"));
      assertThat(controller.stop()).isZero();
    } else {
      assertThat(controller.awaitEnd()).isOne();
      assertThat(controller.log()).contains("The controller has failed");
    }
  }

  @Test
  @Tag("slow")
  void backupContinues() throws Throwable {
    try (TestEnsemble ensemble = TestEnsemble.start(3, "preAllocSize=64")) {
      Path repository = dir.resolve("repository");
      ChildProcess backup =
          processes.start(
              conclave()
                  .with(
                      "backup",
                      "follow",
                      ensemble.connectString().replace("127.0.0.1", "localhost"),
                      repository,
                      "--spool",
                      dir.resolve("spool")));
      awaitStored("/before", ensemble, repository, backup);

      duringShortage(backup, () -> ensemble.stopMember(ensemble.leader()));

      ensemble.awaitServing();
      awaitStored("/after", ensemble, repository, backup);
      assertThat(backup.stop()).isZero();
    }
  }

  private static void awaitStored(
      String path, TestEnsemble ensemble, Path repository, ChildProcess backup) throws Exception {
    try (ConclaveClient client = ConclaveClient.connect(ensemble.connectString()).join()) {
      client.blocking().ensurePath(path);
    }
    Command read = Command.of(Jvm.conclave(), "get", "--from", repository, path);
    Await.until(path + " is stored", 60_000, () -> !backup.alive() || read.succeeds());
    assertThat(backup.alive()).as(backup.log()).isTrue();
  }

  @Test
  void clientReconnectsAndEndsWithoutNewThreads() throws Throwable {
    ChildProcess application =
        processes.start(
            ThreadLimit.limitable(Jvm.shortLived())
                .with(
                    "-cp",
                    System.getProperty("java.class.path"),
                    Application.class.getName(),
                    "localhost:" + server.server().clientPort()));
    Await.until("it has connected", 60_000, () -> application.log().contains("Connected."));

    duringShortage(
        application,
        () -> {
          server.stop();
          server.restart();
          application.writeLine("continue");
          assertThat(application.awaitEnd(PATIENCE)).as(application.log()).isZero();
        });
  }

  static final class Application {
    public static void main(String[] servers) throws Exception {
      ConclaveClient client = ConclaveClient.connect(servers[0]).join();
      System.out.println("Connected.");
      System.in.read();
      Await.until("it reads", () -> client.exists("/").handle((stat, lost) -> lost == null).join());
      assertThatThrownBy(ConclaveClient.connect(servers[0])::join)
          .hasCauseInstanceOf(ConnectionLostException.class);
      client.close();
      Await.until(
          "its threads have ended",
          () ->
              Thread.getAllStackTraces().keySet().stream()
                  .noneMatch(thread -> thread.getName().matches("conclave-(client|network).*")));
      CompletableFuture.runAsync(() -> {}, client.executor()).join();
    }
  }
}
