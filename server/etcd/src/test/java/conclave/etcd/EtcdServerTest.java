package conclave.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.wire.AlarmResponse;
import conclave.etcd.wire.CampaignRequest;
import conclave.etcd.wire.CampaignResponse;
import conclave.etcd.wire.Event;
import conclave.etcd.wire.PutRequest;
import conclave.etcd.wire.PutResponse;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RangeResponse;
import conclave.etcd.wire.WatchCreateRequest;
import conclave.etcd.wire.WatchRequest;
import conclave.etcd.wire.WatchResponse;
import conclave.harness.Await;
import conclave.harness.Http;
import conclave.http.SocketShare;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.Limits;
import io.grpc.Metadata;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Limits and states that only Conclave's port has. */
class EtcdServerTest {
  private static final EtcdOptions OPTIONS =
      new EtcdOptions(Limits.DEFAULT, 1_000_000, 100, 2, 2_000_000, 60_000, 50, 50);

  private final MemoryKeyspace keyspace = new MemoryKeyspace();
  private TestServer server;
  private ApiClient client;

  @BeforeEach
  void start() throws Exception {
    server = TestServer.conclave(keyspace, OPTIONS);
    client = new ApiClient(server.port());
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private long put(ByteString value) {
    PutRequest request = PutRequest.newBuilder().setKey(copyFromUtf8("a")).setValue(value).build();
    return client
        .call("KV/Put", request, PutResponse.getDefaultInstance())
        .getHeader()
        .getRevision();
  }

  private static WatchRequest create(boolean hasProgress) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(copyFromUtf8("a"))
                .setProgressNotify(hasProgress))
        .build();
  }

  /** The events are larger than all that the server may keep for clients. */
  @Test
  void slowWatcherGetsTheMissingEventsFromTheHistory() throws Exception {
    ByteString value = ByteString.copyFrom(new byte[300_000]);
    try (ApiClient.Stream<WatchResponse> stream =
        client.openPaused("Watch/Watch", WatchResponse.getDefaultInstance())) {
      stream.send(create(false));
      stream.take(1);
      stream.next();
      for (int i = 0; i < 12; i++) {
        put(value);
      }
      Await.until("pending events", () -> pendingEvents() > 0);
      stream.take(Integer.MAX_VALUE);
      List<Long> revisions = new ArrayList<>();
      while (revisions.size() < 12) {
        for (Event event : stream.next().getEventsList()) {
          revisions.add(event.getKv().getModRevision());
        }
      }
      assertThat(revisions).isEqualTo(LongStream.range(2, 14).boxed().toList());
      Await.until("no pending events", () -> pendingEvents() == 0);
    }
  }

  private long pendingEvents() throws Exception {
    String page = Http.at(server.port()).get("/metrics").body();
    String name = "\netcd_debugging_mvcc_pending_events_total ";
    assertThat(page).contains(name);
    return Long.parseLong(page.split(name)[1].lines().findFirst().orElseThrow());
  }

  @Test
  void idleWatcherIsNotifiedOfProgress() throws Exception {
    try (ApiClient.Stream<WatchResponse> stream =
        client.open("Watch/Watch", WatchResponse.getDefaultInstance())) {
      stream.send(create(true));
      assertThat(stream.next().getCreated()).isTrue();
      WatchResponse progress = stream.next();
      assertThat(progress.getEventsCount()).isZero();
      assertThat(progress.getHeader().getRevision()).isEqualTo(1);
    }
  }

  @Test
  void watchersOfAConnectionAreLimited() throws Exception {
    try (ApiClient.Stream<WatchResponse> stream =
        client.open("Watch/Watch", WatchResponse.getDefaultInstance())) {
      for (int i = 0; i < 3; i++) {
        stream.send(create(false));
      }
      stream.next();
      stream.next();
      assertThat(stream.next().getCancelReason()).isEqualTo("etcdserver: too many requests");
    }
  }

  @Test
  void cancelledReadsOccupyNoMemory() throws Exception {
    put(ByteString.copyFrom(new byte[900_000]));
    BlockingQueue<CompletableFuture<Keyspace>> held = new LinkedBlockingQueue<>();
    keyspace.heldReads = held;
    RangeRequest get = RangeRequest.newBuilder().setKey(copyFromUtf8("a")).build();
    RangeRequest local = get.toBuilder().setSerializable(true).build();
    for (int i = 0; i < 3; i++) {
      CompletableFuture<Keyspace> read;
      try (ApiClient.Stream<RangeResponse> call =
          client.open("KV/Range", RangeResponse.getDefaultInstance())) {
        call.send(get);
        call.halfClose();
        read = held.take();
      }
      // After this reply, the server has seen the cancellation.
      assertThat(client.call("KV/Range", local, RangeResponse.getDefaultInstance()).getCount())
          .isOne();
      read.complete(keyspace.applied());
    }
  }

  @Test
  void connectionsBeyondTheLimitAreClosed() throws Exception {
    RangeRequest get = RangeRequest.newBuilder().setKey(copyFromUtf8("a")).build();
    try (TestServer limited =
            TestServer.conclave(
                new MemoryKeyspace(), OPTIONS, null, new SocketShare(1, client -> {}));
        ApiClient first = new ApiClient(limited.port())) {
      first.call("KV/Range", get, RangeResponse.getDefaultInstance());
      try (Socket second = new Socket(InetAddress.getLoopbackAddress(), limited.port())) {
        // Less than the time in which a client must begin.
        second.setSoTimeout(15_000);
        assertThat(second.getInputStream().read()).isEqualTo(-1);
      }
      first.call("KV/Range", get, RangeResponse.getDefaultInstance());
    }
  }

  /** The values of candidates stay in memory while they wait. */
  @Test
  void waitingRequestsAreLimited() throws Exception {
    BlockingQueue<Keyspace> changes = new LinkedBlockingQueue<>();
    List<ApiClient.Stream<CampaignResponse>> candidates = new ArrayList<>();
    try (KeyspaceService.Subscription subscription = keyspace.subscribe(changes::add)) {
      for (int i = 0; i < 4; i++) {
        ApiClient.Stream<CampaignResponse> candidate =
            client.open("v3electionpb.Election/Campaign", CampaignResponse.getDefaultInstance());
        candidates.add(candidate);
        candidate.send(
            CampaignRequest.newBuilder()
                .setName(copyFromUtf8("a"))
                .setValue(ByteString.copyFrom(new byte[900_000]))
                .build());
        candidate.halfClose();
        while (i < 3 && changes.take().keyCount() <= i) {
          // Granting the lease is a change, too.
        }
      }
    }
    assertThat(candidates.get(0).next().getLeader().getName()).isEqualTo(copyFromUtf8("a"));
    assertThat(candidates.get(3).end().getDescription()).isEqualTo("etcdserver: too many requests");
    candidates.forEach(ApiClient.Stream::close);
  }

  @Test
  void watchersWithLongKeysAreLimited() throws Exception {
    WatchRequest request =
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(new byte[700_000])))
            .build();
    List<ApiClient.Stream<WatchResponse>> streams = new ArrayList<>();
    String reason = "";
    while (reason.isEmpty()) {
      assertThat(streams).hasSizeLessThan(4);
      ApiClient.Stream<WatchResponse> stream =
          client.open("Watch/Watch", WatchResponse.getDefaultInstance());
      streams.add(stream);
      stream.send(request);
      reason = stream.next().getCancelReason();
    }
    assertThat(reason).isEqualTo("etcdserver: too many requests");
    streams.forEach(ApiClient.Stream::close);
  }

  @Test
  void clientCanInsistOnALeader() throws Exception {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    ApiClient insisting = client.with(headers);
    RangeRequest get =
        RangeRequest.newBuilder().setKey(copyFromUtf8("a")).setSerializable(true).build();
    try (ApiClient.Stream<WatchResponse> stream =
        insisting.open("Watch/Watch", WatchResponse.getDefaultInstance())) {
      stream.send(create(false));
      stream.next();
      keyspace.leader = 0;
      assertThat(stream.end().getDescription()).isEqualTo("etcdserver: no leader");
    }
    client.call("KV/Range", get, RangeResponse.getDefaultInstance());
    assertThatThrownBy(() -> insisting.call("KV/Range", get, RangeResponse.getDefaultInstance()))
        .hasMessage("UNAVAILABLE: etcdserver: no leader");
  }

  @Test
  void garbageClosesOnlyItsOwnConnection() throws Exception {
    byte[] noise = new byte[100_000];
    new Random(1).nextBytes(noise);
    String preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    for (String begin :
        List.of("", "PRI * HTTP/1.1\r\n", preface, "POST /v3/kv/put HTTP/1.1\r\n")) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(begin.getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().write(noise);
        socket.getInputStream().readAllBytes();
      } catch (SocketException reset) {
        // The server has closed the connection before it has read everything.
      }
    }
    assertThat(put(copyFromUtf8("1"))).isEqualTo(2);
  }

  @Test
  void incompleteRequestTimesOut() throws Exception {
    EtcdOptions options = new EtcdOptions(Limits.DEFAULT, 1_000_000, 100, 2, 2_000_000, 50, 50, 50);
    try (TestServer impatient = TestServer.conclave(new MemoryKeyspace(), options);
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), impatient.port())) {
      socket.setSoTimeout(60_000);
      String request = "POST /v3/kv/put HTTP/1.1\r\nContent-Length: 10\r\n\r\n{";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void negativeStartRevisionIsRefused() throws Exception {
    try (var stream = client.open("Watch/Watch", WatchResponse.getDefaultInstance())) {
      stream.send(
          WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.newBuilder().setStartRevision(-1))
              .build());
      assertThat(stream.next().getCancelReason()).endsWith("has been compacted");
    }
  }

  @Test
  void replyOfAlarmHasAHeader() throws Exception {
    assertThat(
            AlarmResponse.parseFrom(client.call("Maintenance/Alarm", new byte[0]))
                .getHeader()
                .getRevision())
        .isOne();
  }
}
