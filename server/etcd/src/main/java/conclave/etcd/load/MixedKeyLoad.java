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

/** The usual calls of etcd's clients, for a JVM that records which classes a server loads. */
public final class MixedKeyLoad {
  private static final ByteString FIRST = ByteString.copyFromUtf8("/rehearsal/");
  private static final ByteString END = ByteString.copyFromUtf8("/rehearsal0");
  private static final long LEASE = 1;

  /** Enough for a list whose reply is encoded in pieces. */
  private static final int KEYS = 20;

  private static final int VALUE_BYTES = 5_000;

  private final InetSocketAddress server;
  private final GrpcChannels channels;
  private final Map<String, GrpcChannel> byMethod = new HashMap<>();
  private boolean isAnswered;

  private MixedKeyLoad(InetSocketAddress server, GrpcChannels channels) {
    this.server = server;
    this.channels = channels;
  }

  /** Makes each kind of call, and leaves some keys. */
  public static void run(InetSocketAddress server) throws IOException {
    try (GrpcChannels channels = new GrpcChannels()) {
      WatchCreateRequest.Builder watcher =
          WatchCreateRequest.newBuilder().setKey(FIRST).setRangeEnd(END).setStartRevision(1);
      channels.open(server, "Watch/Watch", (from, events) -> {}).stream(
          WatchRequest.newBuilder().setCreateRequest(watcher).build());
      new MixedKeyLoad(server, channels).makeCalls();
    }
  }

  private void makeCalls() throws IOException {
    RangeRequest get = RangeRequest.newBuilder().setKey(FIRST).build();
    call("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(60).build());
    call("Lease/LeaseKeepAlive", LeaseKeepAliveRequest.newBuilder().setID(LEASE).build());
    call("KV/Put", PutRequest.newBuilder().setKey(FIRST).setLease(LEASE).build());
    PutRequest.Builder put =
        PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[VALUE_BYTES]));
    for (int number = 0; number < KEYS; number++) {
      put.setKey(FIRST.concat(ByteString.copyFromUtf8(Integer.toString(number))));
      call("KV/Txn", ifPresent(get, RequestOp.newBuilder().setRequestPut(put)));
    }
    call("KV/Range", get);
    call("KV/Range", get.toBuilder().setRangeEnd(END).setLimit(KEYS).build());
    call("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(put.getKey()).build());
    call("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(LEASE).build());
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
    GrpcChannel channel = byMethod.get(method);
    if (channel == null) {
      channel = channels.open(server, method, (from, reply) -> isAnswered = true);
      byMethod.put(method, channel);
    }
    isAnswered = false;
    channel.call(request);
    channels.runUntil(() -> isAnswered);
  }
}
