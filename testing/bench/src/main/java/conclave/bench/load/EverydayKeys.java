package conclave.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import conclave.etcd.load.GrpcChannel;
import conclave.etcd.load.GrpcChannels;
import conclave.etcd.wire.LeaseGrantRequest;
import conclave.etcd.wire.LeaseRevokeRequest;
import conclave.etcd.wire.PutRequest;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RangeResponse;
import conclave.etcd.wire.WatchCreateRequest;
import conclave.etcd.wire.WatchRequest;
import conclave.etcd.wire.WatchResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/** The everyday load's gRPC connections. Reads are linearizable, which is etcd's default. */
public final class EverydayKeys implements EverydayClients {
  private static final String PREFIX = "/everyday/";
  private static final String PREFIX_END = "/everyday0";
  private static final int LEASE_SECONDS = 40;

  private final ByteString value = ByteString.copyFrom(Payload.data(VALUE_BYTES));
  private final GrpcChannels channels = new GrpcChannels(TlsChannel::over);
  private final GrpcChannel gets;
  private final GrpcChannel puts;
  private final GrpcChannel grants;
  private final GrpcChannel revocations;
  private int awaitedMessages;
  private long lastLease;

  /** Connects, and creates the keys. */
  public EverydayKeys(InetSocketAddress server) throws IOException {
    GrpcChannel.Listener count = (channel, reply) -> awaitedMessages--;
    gets = channels.open(server, "KV/Range", (channel, reply) -> onRange(reply));
    puts = channels.open(server, "KV/Put", count);
    grants = channels.open(server, "Lease/LeaseGrant", count);
    revocations = channels.open(server, "Lease/LeaseRevoke", count);
    for (int entry = 0; entry < ENTRIES; entry++) {
      call(puts, put(entry));
    }
    WatchCreateRequest.Builder prefix =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(PREFIX))
            .setRangeEnd(ByteString.copyFromUtf8(PREFIX_END));
    for (int i = 0; i < WATCHERS; i++) {
      GrpcChannel watcher = channels.open(server, "Watch/Watch", (self, reply) -> onWatch(reply));
      watcher.stream(WatchRequest.newBuilder().setCreateRequest(prefix).build());
    }
    await(WATCHERS);
  }

  private static ByteString key(int entry) {
    return ByteString.copyFromUtf8(PREFIX + entry);
  }

  private PutRequest put(int entry) {
    return PutRequest.newBuilder().setKey(key(entry)).setValue(value).build();
  }

  private void onRange(ByteBuffer reply) throws IOException {
    if (RangeResponse.parseFrom(reply).getKvsCount() != 1) {
      throw new IOException("a key is missing");
    }
    awaitedMessages--;
  }

  private void onWatch(ByteBuffer bytes) throws IOException {
    WatchResponse reply = WatchResponse.parseFrom(bytes);
    if (reply.getCanceled()) {
      throw new IOException("a watcher was cancelled: " + reply.getCancelReason());
    }
    awaitedMessages -= reply.getCreated() ? 1 : reply.getEventsCount();
  }

  @Override
  public void read(int entry) throws IOException {
    call(gets, RangeRequest.newBuilder().setKey(key(entry)).build());
  }

  @Override
  public void write(int entry) throws IOException {
    puts.call(put(entry));
    await(1 + WATCHERS);
  }

  @Override
  public void comeAndGo() throws IOException {
    lastLease++;
    call(grants, LeaseGrantRequest.newBuilder().setID(lastLease).setTTL(LEASE_SECONDS).build());
    call(revocations, LeaseRevokeRequest.newBuilder().setID(lastLease).build());
  }

  private void call(GrpcChannel channel, MessageLite request) throws IOException {
    channel.call(request);
    await(1);
  }

  private void await(int messages) throws IOException {
    awaitedMessages += messages;
    channels.runUntil(() -> awaitedMessages == 0);
  }

  @Override
  public void close() throws IOException {
    channels.close();
  }
}
