package conclave.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import conclave.etcd.wire.CampaignRequest;
import conclave.etcd.wire.CampaignResponse;
import conclave.etcd.wire.LeaderKey;
import conclave.etcd.wire.LeaderRequest;
import conclave.etcd.wire.LeaderResponse;
import conclave.etcd.wire.LockRequest;
import conclave.etcd.wire.LockResponse;
import conclave.etcd.wire.ProclaimRequest;
import conclave.etcd.wire.ProclaimResponse;
import conclave.etcd.wire.ResignRequest;
import conclave.etcd.wire.ResignResponse;
import conclave.etcd.wire.UnlockRequest;
import conclave.etcd.wire.UnlockResponse;
import conclave.keyspace.KeyRange;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** What clients of the services Lock and Election see. */
abstract class LockContract extends ApiContract {
  private static final ByteString NAME = copyFromUtf8("name");
  private static final KeyRange QUEUE =
      new KeyRange("name/".getBytes(StandardCharsets.UTF_8), new byte[] {'z'});

  private ApiClient.Stream<LockResponse> lock(long lease) {
    ApiClient.Stream<LockResponse> call =
        client().open("v3lockpb.Lock/Lock", LockResponse.getDefaultInstance());
    call.send(LockRequest.newBuilder().setName(NAME).setLease(lease).build());
    call.halfClose();
    return call;
  }

  private void unlock(ByteString key) {
    client()
        .call(
            "v3lockpb.Lock/Unlock",
            UnlockRequest.newBuilder().setKey(key).build(),
            UnlockResponse.getDefaultInstance());
  }

  private void awaitQueue(int length) {
    while (((Reply.Range) run(Request.Range.of(QUEUE))).count() != length) {
      Thread.onSpinWait();
    }
  }

  @Test
  void lockHasOneHolder() throws Exception {
    run(new Request.LeaseGrant(7, 1_000));
    run(new Request.LeaseGrant(8, 1_000));
    ByteString first = lock(7).next().getKey();
    assertThat(first).isEqualTo(copyFromUtf8("name/7"));
    ApiClient.Stream<LockResponse> impatient = lock(8);
    awaitQueue(2);
    impatient.close();
    awaitQueue(1);
    ApiClient.Stream<LockResponse> second = lock(0);
    awaitQueue(2);
    unlock(first);
    ByteString key = second.next().getKey();
    assertThat(second.end().getCode()).isEqualTo(Status.Code.OK);
    unlock(key);
    unlock(key);
    awaitQueue(0);
  }

  @Test
  void lockNeedsItsLease() throws Exception {
    Status status = lock(12_345).end();
    assertThat(status.getDescription()).isEqualTo("etcdserver: requested lease not found");
  }

  private CampaignResponse campaign(long lease, String value) throws InterruptedException {
    ApiClient.Stream<CampaignResponse> call =
        client().open("v3electionpb.Election/Campaign", CampaignResponse.getDefaultInstance());
    call.send(
        CampaignRequest.newBuilder()
            .setName(NAME)
            .setLease(lease)
            .setValue(copyFromUtf8(value))
            .build());
    call.halfClose();
    return call.next();
  }

  private void proclaim(LeaderKey leader, String value) {
    client()
        .call(
            "v3electionpb.Election/Proclaim",
            ProclaimRequest.newBuilder().setLeader(leader).setValue(copyFromUtf8(value)).build(),
            ProclaimResponse.getDefaultInstance());
  }

  private String leaderValue() {
    LeaderRequest name = LeaderRequest.newBuilder().setName(NAME).build();
    return client()
        .call("v3electionpb.Election/Leader", name, LeaderResponse.getDefaultInstance())
        .getKv()
        .getValue()
        .toStringUtf8();
  }

  @Test
  void repeatedCampaignSetsTheValueAndRepeatedLockKeepsIt() throws Exception {
    run(new Request.LeaseGrant(7, 1_000));
    LeaderKey leader = campaign(7, "one").getLeader();

    assertThat(campaign(7, "two").getLeader()).isEqualTo(leader);
    assertThat(leaderValue()).isEqualTo("two");
    assertThat(lock(7).next().getKey()).isEqualTo(leader.getKey());
    assertThat(leaderValue()).isEqualTo("two");
    campaign(7, "");
    assertThat(leaderValue()).isEmpty();
  }

  @Test
  void leaderIsObserved() throws Exception {
    run(new Request.LeaseGrant(7, 1_000));
    run(new Request.LeaseGrant(8, 1_000));
    LeaderRequest name = LeaderRequest.newBuilder().setName(NAME).build();
    assertThatThrownBy(() ->
            client()
                .call("v3electionpb.Election/Leader", name, LeaderResponse.getDefaultInstance()))
        .hasMessage("UNKNOWN: election: no leader");
    try (ApiClient.Stream<LeaderResponse> observer =
        client().open("v3electionpb.Election/Observe", LeaderResponse.getDefaultInstance())) {
      observer.send(name);
      observer.halfClose();
      LeaderKey leader = campaign(7, "one").getLeader();
      assertThat(leader.getName()).isEqualTo(NAME);
      assertThat(leader.getKey()).isEqualTo(copyFromUtf8("name/7"));
      assertThat(leader.getLease()).isEqualTo(7);
      assertThat(observer.next().getKv().getValue()).isEqualTo(copyFromUtf8("one"));
      proclaim(leader, "two");
      assertThat(observer.next().getKv().getValue()).isEqualTo(copyFromUtf8("two"));
      assertThat(
              client()
                  .call("v3electionpb.Election/Leader", name, LeaderResponse.getDefaultInstance())
                  .getKv()
                  .getCreateRevision())
          .isEqualTo(leader.getRev());
      client()
          .call(
              "v3electionpb.Election/Resign",
              ResignRequest.newBuilder().setLeader(leader).build(),
              ResignResponse.getDefaultInstance());
      assertThatThrownBy(() -> proclaim(leader, "three"))
          .hasMessage("UNKNOWN: election: not leader");
      campaign(8, "four");
      assertThat(observer.next().getKv().getValue()).isEqualTo(copyFromUtf8("four"));
    }
  }
}
