package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import conclave.client.ScriptedServer.Peer;
import conclave.client.ScriptedServer.Received;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.Extensions;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import conclave.protocol.Xid;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which answers extend the certainty of a session that has an ephemeral znode. */
@Timeout(120)
class LeaderProbeTest {
  private static final Stat STAT = new Stat(1, 2, 3, 4, 5, 6, 7, 0, 5, 0, 9);
  private static final int LONG_TIMEOUT_MS = 600_000;

  private ScriptedServer server;
  private ConclaveClient client;
  private Peer peer;
  private int timeoutMs;

  @BeforeEach
  void listen() throws IOException {
    server = new ScriptedServer();
  }

  @AfterEach
  void close() throws IOException {
    client.closeAsync();
    peer.close();
    server.close();
  }

  @Test
  void answersOfConclaveCount() throws Exception {
    hold(LONG_TIMEOUT_MS, true);

    assertThat(doesAnswerCount()).isTrue();
  }

  @Test
  void answersOfZooKeeperDoNotCount() throws Exception {
    hold(LONG_TIMEOUT_MS, false);

    assertThat(doesAnswerCount()).isFalse();
  }

  @Test
  void answersDoNotCountWhileTheServerReportsSyncLimit() throws Exception {
    hold(LONG_TIMEOUT_MS, true);

    reportSyncLimit(true);
    assertThat(doesAnswerCount()).isFalse();
    reportSyncLimit(false);
    assertThat(doesAnswerCount()).isTrue();
  }

  @Test
  void answersCountAgainAfterAMoveToConclave() throws Exception {
    hold(LONG_TIMEOUT_MS, false);
    peer.close();
    peer = server.acceptSession(timeoutMs);
    identify(true);

    assertThat(doesAnswerCount()).isTrue();
  }

  @Test
  void handshakeWithZooKeeperCountsOnlyAfterACommit() throws Exception {
    hold(LONG_TIMEOUT_MS, false);
    long lostNanos = System.nanoTime();
    peer.close();
    peer = server.acceptSession(timeoutMs);
    identify(false);
    Received probe = peer.readRequest();

    assertThat(isCertainSince(lostNanos)).isFalse();
    commit(probe);
    await().atMost(Duration.ofMinutes(1)).until(() -> isCertainSince(lostNanos));
  }

  @Test
  void answersOfAReadOnlyServerDoNotCount() throws Exception {
    hold(LONG_TIMEOUT_MS, true);
    long lostNanos = System.nanoTime();
    peer.close();
    peer = server.accept();
    peer.readHandshake();
    peer.answerHandshakeReadOnly(timeoutMs);
    identify(true);

    assertThat(doesAnswerCount()).isFalse();
    assertThat(isCertainSince(lostNanos)).isFalse();
  }

  /** ZooKeeper's followers report a request to the leader up to half a tick later. */
  @Test
  @Tag("full")
  void probesProveActivityOnlyAfterAQuarterOfTheTimeout() throws Exception {
    hold(12_000, false);
    long heldNanos = System.nanoTime();
    do {
      commit(peer.readRequest());
    } while (!isCertainSince(heldNanos));

    assertThat(Duration.ofNanos(System.nanoTime() - heldNanos))
        .isGreaterThan(Duration.ofSeconds(3));
  }

  /** The first probe is due after two seconds. */
  @ParameterizedTest
  @CsvSource({"10, 10, 1000", "500000, 10, 9", "10, 200000, 21"})
  @Tag("full")
  void ownRequestsInFlightAreLimitedSoThatAProbeGetsThrough(
      int requestBytes, int replyBytes, int limit) throws Exception {
    hold(22_000, false);
    int answered = 50;
    for (int i = 0; i < answered + limit + 1; i++) {
      if (replyBytes > requestBytes) {
        client.getData("/lock");
      } else {
        client.setData("/lock", new byte[requestBytes]);
      }
    }
    for (int i = 0; i < answered; i++) {
      Received next = peer.readRequest();
      for (; next.request().op() == OpCode.MULTI; next = peer.readRequest()) {
        commit(next);
      }
      boolean isRead = next.request().op() == OpCode.GET_DATA;
      peer.reply(
          next.xid(),
          5,
          isRead ? new Reply.OfData(new byte[replyBytes], STAT) : new Reply.OfStat(STAT));
    }
    int inFlight = countUntil(OpCode.MULTI);
    assertThat(inFlight).isLessThanOrEqualTo(limit);

    client.closeAsync();
    assertThat(inFlight + countUntil(OpCode.CLOSE_SESSION)).isEqualTo(limit + 1);
  }

  @Test
  @Tag("full")
  void aBurstBeginsWithFewRequestsBecauseItsRepliesMayBeLarge() throws Exception {
    hold(22_000, false);
    for (int i = 0; i < 100; i++) {
      client.getData("/lock");
    }

    assertThat(countUntil(OpCode.MULTI)).isLessThanOrEqualTo(16);
  }

  private int countUntil(OpCode last) throws IOException {
    int count = 0;
    while (peer.readRequest().request().op() != last) {
      count++;
    }
    return count;
  }

  private void hold(int sessionTimeoutMs, boolean isConclave) throws Exception {
    timeoutMs = sessionTimeoutMs;
    CompletableFuture<ConclaveClient> connecting =
        ConclaveClient.connect(server.address(), ClientOptions.defaults().withAcceptReadOnly(true));
    peer = server.acceptSession(timeoutMs);
    client = connecting.get(60, TimeUnit.SECONDS);
    CompletableFuture<?> created = client.create("/lock", null, CreateMode.EPHEMERAL);
    identify(isConclave);
    peer.reply(peer.readRequest().xid(), 5, new Reply.OfPathAndStat("/lock", STAT));
    created.get(60, TimeUnit.SECONDS);
    read();
  }

  private void identify(boolean isConclave) throws IOException {
    Received asked = peer.readAny();
    assertThat(asked.request()).isEqualTo(new Request.GetData(Extensions.PATH, false));
    if (isConclave) {
      peer.reply(asked.xid(), 5, Extensions.announcement());
    } else {
      peer.refuse(asked.xid(), 5, ErrorCode.NO_NODE.code());
    }
  }

  private void reportSyncLimit(boolean applies) throws IOException {
    peer.send(frame -> {
      new ReplyHeader(Xid.PING, 5, 0).write(frame);
      frame.writeBool(applies);
    });
  }

  private void commit(Received probe) throws IOException {
    assertThat(probe.request().op()).isEqualTo(OpCode.MULTI);
    peer.reply(probe.xid(), 5, new Reply.OfMulti(List.of()));
  }

  private void read() throws Exception {
    CompletableFuture<?> reading = client.exists("/lock");
    Received next = peer.readRequest();
    for (; next.request().op() == OpCode.MULTI; next = peer.readRequest()) {
      commit(next);
    }
    peer.reply(next.xid(), 5, new Reply.OfStat(STAT));
    reading.get(60, TimeUnit.SECONDS);
  }

  private boolean doesAnswerCount() throws Exception {
    // Earlier frames take effect on two threads, which these round trips both pass.
    read();
    read();
    long askedNanos = System.nanoTime();
    read();
    return isCertainSince(askedNanos);
  }

  /** Whether the certainty counts from later than that time. A pause can't change the result. */
  private boolean isCertainSince(long nanos) {
    long endNanos = nanos + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    while (true) {
      long beforeNanos = System.nanoTime();
      long leftNanos = client.certainFor().toNanos();
      boolean isLater = beforeNanos + leftNanos - endNanos >= 0;
      if (isLater || leftNanos == 0 || System.nanoTime() + leftNanos - endNanos < 0) {
        return isLater;
      }
    }
  }
}
