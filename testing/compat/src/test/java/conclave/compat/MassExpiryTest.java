package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildEnsemble;
import conclave.harness.ChildServer;
import conclave.harness.Command;
import conclave.harness.RawClient;
import conclave.harness.ServerJvm;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.Zxid;
import conclave.state.Caller;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ten sessions with 30,000 ephemerals each expire together, in cold JVMs on busy cores. */
@Tag("slow")
@Tag("alone")
class MassExpiryTest {
  private static final int SESSIONS = 10;
  private static final int BUSY_THREADS_PER_CORE = 3;

  @TempDir Path dir;
  @AutoClose private ChildEnsemble<ChildServer> ensemble;

  @AutoClose("shutdownNow")
  private final ExecutorService busy = Executors.newCachedThreadPool();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leaderStays(boolean isAudited) throws Exception {
    start(withSessions(), isAudited);

    long epoch = write();
    occupyCores();
    Await.until("the sessions have ended", 400_000, this::haveEnded);
    busy.shutdownNow();

    assertThat(write()).as(ensemble.tails(10)).isEqualTo(epoch);
  }

  /** Also writes, because followers watch how long a commit takes. */
  private boolean haveEnded() {
    try {
      write();
      return ensemble.server(1).word("mntr").contains("ephemerals_count\t0");
    } catch (IOException hasWaitedTooLong) {
      return false;
    }
  }

  /** Returns the epoch of a write. */
  private long write() throws IOException {
    try (RawClient client = RawClient.connect(ensemble.server(1).port(), 40_000)) {
      return Zxid.epoch(client.ok(new Request.SetData("/", new byte[1], -1)).header().zxid());
    }
  }

  private static StateMachine withSessions() {
    StateMachine state = new StateMachine(StateConfig.DEFAULT);
    for (int session = 1; session <= SESSIONS; session++) {
      change(state, session, new Request.CreateSession(10_000));
      for (int i = 0; i < 30_000; i++) {
        change(
            state,
            session,
            new Request.Create(
                OpCode.CREATE,
                "/ephemeral-" + session + "-" + i,
                null,
                Acl.OPEN,
                CreateMode.EPHEMERAL.flag(),
                0));
      }
    }
    return state;
  }

  private static void change(StateMachine state, long session, Request request) {
    state.apply(
        state.prepare(request, new Caller(session, 1, List.of()), state.lastAppliedZxid() + 1, 0),
        EventSink.NONE);
  }

  private void start(StateMachine state, boolean isAudited) throws IOException {
    ensemble = ChildEnsemble.in(dir, 3);
    for (ChildServer server : ensemble.servers()) {
      try (Storage storage =
          Storage.open(StorageOptions.in(server.dataDirectory()), new RealDisk())) {
        storage.recover(StateConfig.DEFAULT, Notices.NONE);
        storage.install(state);
      }
    }
    Command server =
        Command.of(ServerJvm.Collector.G1.command(dir))
            .with("-cp", Target.CONCLAVE.classPath(), "conclave.cli.Main", "server");
    for (int id : ensemble.ids()) {
      ensemble.start(
          id,
          server,
          List.of(
              "tickTime=2000",
              "initLimit=10",
              "syncLimit=5",
              "electionPauseMs=60000",
              "admin.enableServer=false",
              "4lw.commands.whitelist=*",
              "audit.enable=" + isAudited));
    }
    ensemble.awaitAllServing();
  }

  private void occupyCores() {
    for (int i = 0; i < BUSY_THREADS_PER_CORE * Runtime.getRuntime().availableProcessors(); i++) {
      busy.execute(() -> {
        while (!Thread.interrupted()) {
          Thread.onSpinWait();
        }
      });
    }
  }
}
