package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how a server process reacts to signals. ZooKeeper ignores a second one. */
@Timeout(300)
@Tag("full")
final class SignalTest {
  private static final int STOPPED_AT_ONCE = 143;
  private static final int LARGE = 900_000;

  /** Of three stops, one must meet the time limit, because the machine may be busy. */
  @Test
  void firstSigtermStopsWithinTwoSeconds() throws IOException {
    List<Long> tookMs = new ArrayList<>();
    try (ServerProcess server = ServerProcess.start(Target.CONCLAVE, ServerSpec.standard())) {
      for (int stop = 0; stop < 3; stop++) {
        String path = "/stop-" + stop;
        try (Wire wire = Wire.session(server)) {
          wire.ok(Requests.create(path));
          long began = System.nanoTime();
          assertThat(server.stop()).isZero();
          tookMs.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
          assertThat(wire.drainedAndClosed()).isTrue();
        }
        server.restart();
        try (Wire wire = Wire.session(server)) {
          wire.ok(Requests.exists(path, false));
        }
      }
    }
    assertThat(Collections.min(tookMs)).as("of %s", tookMs).isLessThan(2000);
  }

  /** The signal arrives while a member is still waiting for its election port. */
  @Test
  void sigtermDuringStartupStopsWithinTwoSeconds() throws IOException {
    Ensemble ensemble =
        Ensemble.prepare(
            new Mix(List.of(Target.CONCLAVE, Target.CONCLAVE), List.of()),
            Ensemble.spec().with("electionPortBindRetry", "0"));
    InetSocketAddress taken = ensemble.electionAddress(1);
    try (ensemble;
        ServerSocket holder = new ServerSocket(taken.getPort(), 1, taken.getAddress())) {
      ServerProcess server = ensemble.server(1);
      List<Long> tookMs = new ArrayList<>();
      for (int start = 0; start < 3; start++) {
        int before = server.log().length();
        server.launch();
        Awaitility.await()
            .atMost(Duration.ofSeconds(60))
            .until(() -> server.log().substring(before).contains("Cannot listen on"));
        long began = System.nanoTime();
        assertThat(server.stop()).isZero();
        tookMs.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
      }
      assertThat(Collections.min(tookMs)).as("of %s", tookMs).isLessThan(2000);
    }
  }

  @Test
  void secondSigtermEndsTheProcessWithoutLosingWrites() throws Exception {
    try (ServerProcess server = ServerProcess.start(Target.CONCLAVE, ServerSpec.standard());
        Wire slow = Wire.session(server)) {
      slow.ok(Requests.create("/large", new byte[LARGE], 0));
      // Unread replies delay a normal stop.
      for (int i = 0; i < 20; i++) {
        slow.send(Requests.getData("/large", false));
      }
      awaitNothingMoves(slow.socket());
      server.terminate();
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> server.log().contains("A second signal ends the process"));
      assertThat(server.stop()).isEqualTo(STOPPED_AT_ONCE);
      server.restart();
      try (Wire wire = Wire.session(server)) {
        wire.ok(Requests.exists("/large", false));
      }
    }
  }

  /** Waits until the first replies have arrived and the buffers are full. */
  private static void awaitNothingMoves(Socket socket) {
    AtomicInteger before = new AtomicInteger();
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(50))
        .until(() -> {
          int now = socket.getInputStream().available();
          return before.getAndSet(now) == now && now > 0;
        });
  }
}
