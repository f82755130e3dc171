package conclave.etcd.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import conclave.etcd.wire.Compare;
import conclave.etcd.wire.DeleteRangeRequest;
import conclave.etcd.wire.LeaseGrantRequest;
import conclave.etcd.wire.LeaseKeepAliveRequest;
import conclave.etcd.wire.LeaseRevokeRequest;
import conclave.etcd.wire.PutRequest;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RequestOp;
import conclave.etcd.wire.TxnRequest;
import conclave.etcd.wire.WatchCreateRequest;
import conclave.etcd.wire.WatchRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/** The usual calls of etcd's clients, for a JVM that records which code a server runs. */
public final class MixedKeyLoad {
  private static final String PREFIX = "/rehearsal/";
  private static final ByteString FIRST = ByteString.copyFromUtf8(PREFIX);
  private static final ByteString END = ByteString.copyFromUtf8("/rehearsal0");
  private static final int KEYS_PER_ROUND = 6;

  private final InetSocketAddress server;
  private final GrpcChannels channels;
  private final Map<String, GrpcChannel> byMethod = new HashMap<>();
  private int awaitedReplies;

  private MixedKeyLoad(InetSocketAddress server, GrpcChannels channels) {
    this.server = server;
    this.channels = channels;
  }

  /** Makes each kind of call in each round, and leaves some keys. */
  public static void run(InetSocketAddress server, int rounds) throws IOException {
    try (GrpcChannels channels = new GrpcChannels()) {
      MixedKeyLoad load = new MixedKeyLoad(server, channels);
      GrpcChannel watchers = channels.open(server, "Watch/Watch", (from, events) -> {});
      watchers.stream(
          watch(WatchCreateRequest.newBuilder().setKey(FIRST).setRangeEnd(END).setPrevKv(true)));
      for (int round = 1; round <= rounds; round++) {
        watchers.stream(
            watch(WatchCreateRequest.newBuilder().setKey(key(round, 0)).setStartRevision(round)));
        load.runRound(round);
      }
    }
  }

  private static WatchRequest watch(WatchCreateRequest.Builder watcher) {
    return WatchRequest.newBuilder().setCreateRequest(watcher).build();
  }

  private static ByteString key(int round, int number) {
    return ByteString.copyFromUtf8(PREFIX + number + "/" + round);
  }

  private void runRound(int round) throws IOException {
    ByteString key = key(round, 0);
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(key)
            .setValue(ByteString.copyFrom(new byte[round % 4 == 0 ? 5_000 : 100]))
            .build();
    RangeRequest get = RangeRequest.newBuilder().setKey(key).build();
    DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(key(round, 1)).build();
    call("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(round).setTTL(60).build());
    await();
    call("KV/Put", put.toBuilder().setLease(round).build());
    channel("Lease/LeaseKeepAlive").stream(LeaseKeepAliveRequest.newBuilder().setID(round).build());
    awaitedReplies++;
    await();
    for (int number = 1; number < KEYS_PER_ROUND; number++) {
      call(
          "KV/Txn",
          ifPresent(
              get,
              RequestOp.newBuilder().setRequestPut(put.toBuilder().setKey(key(round, number)))));
    }
    call("KV/Txn", ifPresent(get, RequestOp.newBuilder().setRequestDeleteRange(delete)));
    call("KV/Range", get);
    call("KV/Range", get.toBuilder().setSerializable(true).build());
    call(
        "KV/Range",
        RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).setLimit(round).build());
    await();
    call("KV/DeleteRange", delete.toBuilder().setKey(key(round, 2)).build());
    call("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(round).build());
    await();
  }

  /** Returns a write in kube-apiserver's form, which reads the key if its condition fails. */
  public static TxnRequest ifPresent(RangeRequest get, RequestOp.Builder write) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(get.getKey())
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.GREATER)
                .setModRevision(0))
        .addSuccess(write)
        .addFailure(RequestOp.newBuilder().setRequestRange(get))
        .build();
  }

  private void call(String method, MessageLite request) throws IOException {
    channel(method).call(request);
    awaitedReplies++;
  }

  private GrpcChannel channel(String method) throws IOException {
    GrpcChannel channel = byMethod.get(method);
    if (channel == null) {
      channel = channels.open(server, method, (from, reply) -> awaitedReplies--);
      byMethod.put(method, channel);
    }
    return channel;
  }

  private void await() throws IOException {
    channels.runUntil(() -> awaitedReplies == 0);
  }
}
