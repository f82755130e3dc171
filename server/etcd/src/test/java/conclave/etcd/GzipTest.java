package conclave.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.wire.PutRequest;
import conclave.etcd.wire.PutResponse;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RangeResponse;
import conclave.etcd.wire.WatchCreateRequest;
import conclave.etcd.wire.WatchRequest;
import conclave.etcd.wire.WatchResponse;
import conclave.keyspace.Limits;
import conclave.keyspace.Reply;
import io.grpc.Codec;
import io.grpc.Compressor;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that grpc-java has compressed. */
@Timeout(120)
class GzipTest {
  private static final ByteString KEY = copyFromUtf8("a");
  private static final EtcdOptions OPTIONS =
      new EtcdOptions(Limits.DEFAULT, 500_000, 1_000, 10, 2_000_000, 600_000, 600_000, 3_000);

  private final MemoryKeyspace keyspace = new MemoryKeyspace();
  private final BlockingQueue<CompletableFuture<Reply>> changes = new LinkedBlockingQueue<>();
  private TestServer server;
  private ApiClient client;

  /** Names an encoding, but leaves the bytes unchanged. */
  private record Mislabelled(String getMessageEncoding) implements Compressor {
    @Override
    public OutputStream compress(OutputStream out) {
      return out;
    }
  }

  @BeforeEach
  void start() throws Exception {
    server = TestServer.conclave(keyspace, OPTIONS);
    client = ApiClient.compressing(server.port(), new Codec.Gzip());
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  /** The value begins with random bytes, and the rest is zeros. */
  private static PutRequest put(int bytes, int randomBytes) {
    byte[] value = new byte[bytes];
    Random random = new Random(1);
    for (int i = 0; i < randomBytes; i++) {
      value[i] = (byte) random.nextInt();
    }
    return PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(value)).build();
  }

  private RangeResponse get() {
    return client.call(
        "KV/Range",
        RangeRequest.newBuilder().setKey(KEY).build(),
        RangeResponse.getDefaultInstance());
  }

  private static WatchRequest watch(ByteString key) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
        .build();
  }

  private List<ApiClient.Stream<PutResponse>> flood(int count, PutRequest put) {
    get(); // Calls keep their order only on an established connection.
    keyspace.heldChanges = changes;
    List<ApiClient.Stream<PutResponse>> calls = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      var call = client.open("KV/Put", PutResponse.getDefaultInstance());
      call.send(put);
      call.halfClose();
      calls.add(call);
    }
    return calls;
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "5000, 2000", "400000, 0", "400000, 30000", "400000, 400000"})
  void valueArrivesUnchanged(int bytes, int randomBytes) {
    PutRequest put = put(bytes, randomBytes);
    client.call("KV/Put", put.toByteArray());
    assertThat(get().getKvs(0).getValue()).isEqualTo(put.getValue());
  }

  @Test
  void streamMixesCompressedAndUncompressedRequests() throws Exception {
    try (var stream = client.open("Watch/Watch", WatchResponse.getDefaultInstance())) {
      for (int i = 0; i < 4; i++) {
        stream.compress(i % 2 == 0);
        stream.send(watch(KEY));
      }
      for (int i = 0; i < 4; i++) {
        assertThat(stream.next().getWatchId()).isEqualTo(i);
      }
      stream.compress(true);
      stream.send(watch(ByteString.copyFrom(new byte[OPTIONS.maxMessageBytes()])));
      assertThat(stream.end().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }
  }

  @Test
  void limitsApplyToTheInflatedSize() {
    assertThatThrownBy(() -> client.call("KV/Put", put(600_000, 0).toByteArray()))
        .hasMessage("INVALID_ARGUMENT: etcdserver: request is too large");
    assertThatThrownBy(() -> client.call("KV/Put", new byte[OPTIONS.maxMessageBytes() + 1]))
        .hasMessage(
            "RESOURCE_EXHAUSTED: grpc: received message after decompression larger than max (1024289 vs. 1024288)");
    assertThat(get().getCount()).isZero();
  }

  /** Inflated together, the requests would need three times the port's memory. */
  @ParameterizedTest
  @ValueSource(ints = {0, 70_000})
  void largeRequestsWaitForTheirTurnCompressed(int randomBytes) throws Exception {
    var calls = flood(15, put(400_000, randomBytes));
    get();
    for (int i = 0; i < calls.size(); i++) {
      changes.take().complete(new Reply.Put(2, null));
    }
    for (var call : calls) {
      assertThat(call.next().getHeader().getRevision()).isEqualTo(2);
    }
  }

  @Test
  void smallRequestsOccupyTheirInflatedSize() throws Exception {
    var calls = flood(40, put(60_000, 0));
    assertThat(calls.get(39).end().getDescription()).isEqualTo("etcdserver: too many requests");
  }

  @Test
  void damagedDataIsRefused() {
    try (ApiClient faulty = ApiClient.compressing(server.port(), new Mislabelled("gzip"))) {
      assertThatThrownBy(() -> faulty.call("KV/Put", put(100, 100).toByteArray()))
          .hasMessageStartingWith("INTERNAL: grpc: failed to decompress the received message: ");
    }
  }

  @Test
  void refusalOfAnotherEncodingNamesGzip() {
    var accepted = Metadata.Key.of("grpc-accept-encoding", Metadata.ASCII_STRING_MARSHALLER);
    try (ApiClient other = ApiClient.compressing(server.port(), new Mislabelled("snappy"))) {
      assertThatThrownBy(() -> other.call("KV/Put", put(1, 0).toByteArray()))
          .hasMessageStartingWith("UNIMPLEMENTED")
          .isInstanceOfSatisfying(
              StatusRuntimeException.class,
              e -> assertThat(e.getTrailers().get(accepted)).isEqualTo("gzip"));
    }
  }
}
