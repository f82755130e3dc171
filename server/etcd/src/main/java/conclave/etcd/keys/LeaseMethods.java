package conclave.etcd.keys;

import com.google.protobuf.ByteString;
import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.LazyMessage;
import conclave.etcd.rpc.PieceEncoder;
import conclave.etcd.rpc.ReplyStream;
import conclave.etcd.rpc.RpcMethod;
import conclave.etcd.translation.LargeResponses;
import conclave.etcd.translation.Responses;
import conclave.etcd.wire.LeaseGrantRequest;
import conclave.etcd.wire.LeaseGrantResponse;
import conclave.etcd.wire.LeaseKeepAliveRequest;
import conclave.etcd.wire.LeaseLeasesRequest;
import conclave.etcd.wire.LeaseLeasesResponse;
import conclave.etcd.wire.LeaseRevokeRequest;
import conclave.etcd.wire.LeaseRevokeResponse;
import conclave.etcd.wire.LeaseStatus;
import conclave.etcd.wire.LeaseTimeToLiveRequest;
import conclave.etcd.wire.LeaseTimeToLiveResponse;
import conclave.etcd.wire.ResponseHeader;
import conclave.keyspace.KeyRange;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.Lease;
import conclave.keyspace.MappedList;
import conclave.keyspace.Refusal;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.replica.admission.Budget;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The service Lease. */
public final class LeaseMethods {
  private final KeyspaceService service;

  private final Budget memory;

  public LeaseMethods(KeyspaceService service, Budget memory) {
    this.service = service;

    this.memory = memory;
  }

  public List<RpcMethod<?>> all() {
    return List.of(
        RpcMethod.unary(
            "/etcdserverpb.Lease/LeaseGrant", LeaseGrantRequest.getDefaultInstance(), this::grant),
        RpcMethod.unary(
            "/etcdserverpb.Lease/LeaseRevoke",
            LeaseRevokeRequest.getDefaultInstance(),
            this::revoke),
        RpcMethod.streaming(
            "/etcdserverpb.Lease/LeaseKeepAlive",
            LeaseKeepAliveRequest.getDefaultInstance(),
            replies -> new KeepAliveStream(service, memory, replies)),
        RpcMethod.unary(
            "/etcdserverpb.Lease/LeaseTimeToLive",
            LeaseTimeToLiveRequest.getDefaultInstance(),
            this::timeToLive),
        RpcMethod.unary(
            "/etcdserverpb.Lease/LeaseLeases",
            LeaseLeasesRequest.getDefaultInstance(),
            this::leases));
  }

  private ResponseHeader header(long revision) {
    return Responses.header(service.status(), revision);
  }

  private void grant(LeaseGrantRequest request, ReplyStream replies) {
    long id =
        request.getID() == 0
            ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE)
            : request.getID();
    replies.await(
        replies.execute(new Request.LeaseGrant(id, request.getTTL())),
        reply -> {
          if (reply instanceof Reply.LeaseGrant grant) {
            replies.reply(
                LeaseGrantResponse.newBuilder()
                    .setHeader(header(grant.revision()))
                    .setID(grant.id())
                    .setTTL(grant.ttlSeconds())
                    .build());
          } else {
            refuse(reply, replies);
          }
        });
  }

  private void revoke(LeaseRevokeRequest request, ReplyStream replies) {
    replies.await(
        replies.execute(new Request.LeaseRevoke(request.getID())),
        reply -> {
          if (reply instanceof Reply.Done done) {
            replies.reply(
                LeaseRevokeResponse.newBuilder().setHeader(header(done.revision())).build());
          } else {
            refuse(reply, replies);
          }
        });
  }

  private static void refuse(Reply reply, ReplyStream replies) {
    if (!(reply instanceof Reply.Refused refused)) {
      throw new IllegalStateException("unexpected reply=" + reply);
    }
    replies.end(GrpcStatus.of(refused.refusal()));
  }

  private void timeToLive(LeaseTimeToLiveRequest request, ReplyStream replies) {
    long id = request.getID();
    replies.await(
        service.remainingMs(id),
        remainingMs ->
            replies.await(
                service.latest(),
                keyspace -> {
                  Lease lease = keyspace.lease(id);
                  LeaseTimeToLiveResponse.Builder response =
                      LeaseTimeToLiveResponse.newBuilder()
                          .setHeader(header(keyspace.revision()))
                          .setID(id);
                  if (lease == null || remainingMs < 0) {
                    replies.reply(response.setTTL(-1).build());
                    return;
                  }
                  response.setTTL(remainingMs / 1_000).setGrantedTTL(lease.ttlSeconds());
                  if (request.getKeys()) {
                    replyWithKeys(keyspace, response, replies);
                  } else {
                    replies.reply(response.build());
                  }
                }));
  }

  private static void replyWithKeys(
      Keyspace keyspace, LeaseTimeToLiveResponse.Builder response, ReplyStream replies) {
    Refusal denial = denial(keyspace, response.getID(), replies);
    List<ByteString> keys = Responses.keys(keyspace.keysOfLease(response.getID()));
    if (denial != null) {
      replies.end(GrpcStatus.of(denial));
    } else if (keys.size() < LargeResponses.MANY_ITEMS
        && keys.stream().mapToLong(ByteString::size).sum() < PieceEncoder.PIECE_BYTES) {
      replies.reply(response.addAllKeys(keys).build());
    } else {
      replies.reply(
          new LazyMessage(response.build(), LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER, keys));
    }
  }

  /** Returns why a client may not know the keys of a lease, or null. */
  private static @Nullable Refusal denial(Keyspace keyspace, long lease, ReplyStream replies) {
    for (byte[] key : keyspace.keysOfLease(lease)) {
      Refusal denial = keyspace.denial(replies.user(), Request.Range.of(KeyRange.of(key)));
      if (denial != null) {
        return denial;
      }
    }
    return null;
  }

  private static @Nullable Refusal denialOfAny(Keyspace keyspace, ReplyStream replies) {
    if (!keyspace.auth().isEnabled() || keyspace.auth().isAdmin(replies.user())) {
      return null;
    }
    return keyspace.leaseList().stream()
        .map(lease -> denial(keyspace, lease.id(), replies))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private void leases(LeaseLeasesRequest request, ReplyStream replies) {
    replies.await(
        service.latest(),
        (Keyspace keyspace) -> {
          Refusal denial = denialOfAny(keyspace, replies);
          if (denial != null) {
            replies.end(GrpcStatus.of(denial));
            return;
          }
          LeaseLeasesResponse.Builder response =
              LeaseLeasesResponse.newBuilder().setHeader(header(keyspace.revision()));
          List<LeaseStatus> leases =
              new MappedList<>(
                  keyspace.leaseList(),
                  lease -> LeaseStatus.newBuilder().setID(lease.id()).build());
          if (leases.size() < LargeResponses.MANY_ITEMS) {
            replies.reply(response.addAllLeases(leases).build());
          } else {
            replies.reply(
                new LazyMessage(response.build(), LeaseLeasesResponse.LEASES_FIELD_NUMBER, leases));
          }
        });
  }
}
