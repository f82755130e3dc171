package conclave.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.wire.AlarmRequest;
import conclave.etcd.wire.AuthRoleGrantPermissionRequest;
import conclave.etcd.wire.Compare;
import conclave.etcd.wire.MemberListRequest;
import conclave.etcd.wire.MemberListResponse;
import conclave.etcd.wire.Permission;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RequestOp;
import conclave.etcd.wire.TxnRequest;
import conclave.etcd.wire.WatchCreateRequest;
import conclave.etcd.wire.WatchRequest;
import conclave.etcd.wire.WatchResponse;
import conclave.keyspace.Keyspace;
import conclave.keyspace.UnavailableException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compares the requests with those of etcd 3.7: nothing that a client sends is skipped. */
@Timeout(120)
class RequestFieldsTest {
  /** Each request, and each message in one, with the names and numbers of its fields in etcd. */
  private static final String FIELDS_OF_ETCD =
      """
      AlarmRequest action=1 memberID=2 alarm=3
      AuthDisableRequest
      AuthEnableRequest
      AuthRoleAddRequest name=1
      AuthRoleDeleteRequest role=1
      AuthRoleGetRequest role=1
      AuthRoleGrantPermissionRequest name=1 perm=2
      AuthRoleListRequest
      AuthRoleRevokePermissionRequest role=1 key=2 range_end=3
      AuthStatusRequest
      AuthUserAddRequest name=1 password=2 options=3 hashedPassword=4
      AuthUserChangePasswordRequest name=1 password=2 hashedPassword=3
      AuthUserDeleteRequest name=1
      AuthUserGetRequest name=1
      AuthUserGrantRoleRequest user=1 role=2
      AuthUserListRequest
      AuthUserRevokeRoleRequest name=1 role=2
      AuthenticateRequest name=1 password=2
      CampaignRequest name=1 lease=2 value=3
      CompactionRequest revision=1 physical=2
      Compare result=1 target=2 key=3 version=4 create_revision=5 mod_revision=6 value=7 lease=8 \
      range_end=64
      DefragmentRequest
      DeleteRangeRequest key=1 range_end=2 prev_kv=3
      HashKVRequest revision=1
      HashRequest
      LeaderKey name=1 key=2 rev=3 lease=4
      LeaderRequest name=1
      LeaseGrantRequest TTL=1 ID=2
      LeaseKeepAliveRequest ID=1
      LeaseLeasesRequest
      LeaseRevokeRequest ID=1
      LeaseTimeToLiveRequest ID=1 keys=2
      LockRequest name=1 lease=2
      MemberAddRequest peerURLs=1 isLearner=2
      MemberListRequest linearizable=1
      MemberPromoteRequest ID=1
      MemberRemoveRequest ID=1
      MemberUpdateRequest ID=1 peerURLs=2
      MoveLeaderRequest targetID=1
      Permission permType=1 key=2 range_end=3
      ProclaimRequest leader=1 value=2
      PutRequest key=1 value=2 lease=3 prev_kv=4 ignore_value=5 ignore_lease=6
      RangeRequest key=1 range_end=2 limit=3 revision=4 sort_order=5 sort_target=6 serializable=7 \
      keys_only=8 count_only=9 min_mod_revision=10 max_mod_revision=11 min_create_revision=12 \
      max_create_revision=13
      RequestOp request_range=1 request_put=2 request_delete_range=3 request_txn=4
      ResignRequest leader=1
      SnapshotRequest
      StatusRequest
      TxnRequest compare=1 success=2 failure=3
      UnlockRequest key=1
      UserAddOptions no_password=1
      WatchCancelRequest watch_id=1
      WatchCreateRequest key=1 range_end=2 start_revision=3 progress_notify=4 filters=5 prev_kv=6 \
      watch_id=7 fragment=8
      WatchProgressRequest
      WatchRequest create_request=1 cancel_request=2 progress_request=3
      """;

  /** The other methods of etcd 3.7. */
  private static final List<String> UNIMPLEMENTED = List.of("Maintenance/Downgrade");

  private static final int UNKNOWN = 99;

  private final MemoryKeyspace keyspace = new MemoryKeyspace();
  private TestServer server;
  private ApiClient client;

  @BeforeEach
  void start() throws IOException {
    server = TestServer.conclave(keyspace, EtcdOptions.DEFAULT);
    client = new ApiClient(server.port());
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private static void describe(Descriptor message, Map<String, String> lines) {
    String fields =
        message.getFields().stream()
            .map(field -> " " + field.getName() + "=" + field.getNumber())
            .collect(Collectors.joining());
    if (lines.put(message.getName(), message.getName() + fields) == null) {
      message.getFields().stream()
          .filter(field -> field.getType() == FieldDescriptor.Type.MESSAGE)
          .forEach(field -> describe(field.getMessageType(), lines));
    }
  }

  @Test
  void requestsHaveAllFieldsOfEtcd() {
    Map<String, String> lines = new TreeMap<>();
    RangeRequest.getDescriptor().getFile().getMessageTypes().stream()
        .filter(message -> message.getName().endsWith("Request"))
        .forEach(message -> describe(message, lines));
    assertThat(lines.values()).containsExactlyElementsOf(FIELDS_OF_ETCD.lines().toList());
  }

  @Test
  @Tag("full")
  void otherMethodsAreRefused() {
    for (String method : UNIMPLEMENTED) {
      assertThatThrownBy(() -> client.call(method, new byte[0]))
          .as(method)
          .hasMessageStartingWith("UNIMPLEMENTED");
    }
  }

  private void assertInvalid(String method, Message.Builder request, String why) {
    assertThatThrownBy(() -> client.call(method, request.build().toByteArray()))
        .hasMessageStartingWith("INVALID_ARGUMENT: etcdserver: " + why);
  }

  @Test
  void unknownValuesAreNotTakenForDefaults() throws Exception {
    RangeRequest range = RangeRequest.newBuilder().setKey(copyFromUtf8("a")).build();
    assertInvalid("KV/Range", range.toBuilder().setSortOrderValue(UNKNOWN), "invalid sort option");
    TxnRequest.Builder inner =
        TxnRequest.newBuilder()
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestRange(range.toBuilder().setSortTargetValue(UNKNOWN)));
    assertInvalid(
        "KV/Txn",
        TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestTxn(inner)),
        "invalid sort option");
    Compare compare = Compare.newBuilder().setKey(range.getKey()).build();
    for (Compare.Builder unknown :
        List.of(
            compare.toBuilder().setResultValue(UNKNOWN),
            compare.toBuilder().setTargetValue(UNKNOWN))) {
      assertInvalid("KV/Txn", TxnRequest.newBuilder().addCompare(unknown), "invalid compare");
    }
    assertInvalid(
        "Maintenance/Alarm", AlarmRequest.newBuilder().setActionValue(UNKNOWN), "invalid alarm");
    AuthRoleGrantPermissionRequest.Builder grant = AuthRoleGrantPermissionRequest.newBuilder();
    assertInvalid("Auth/RoleGrantPermission", grant, "permission not given");
    grant.setPerm(Permission.newBuilder().setKey(range.getKey()).setPermTypeValue(UNKNOWN));
    assertInvalid("Auth/RoleGrantPermission", grant, "invalid permission type");
    for (String[] ends : new String[][] {{"shard9", "shard12"}, {"a", "a"}, {"", ""}, {"", "\0"}}) {
      grant.setPerm(
          Permission.newBuilder()
              .setKey(ByteString.copyFromUtf8(ends[0]))
              .setRangeEnd(ByteString.copyFromUtf8(ends[1])));
      assertInvalid("Auth/RoleGrantPermission", grant, "invalid auth management");
    }
    try (var watch = client.open("Watch/Watch", WatchResponse.getDefaultInstance())) {
      watch.send(
          WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder().setKey(range.getKey()).addFiltersValue(UNKNOWN))
              .build());
      assertThat(watch.next().getCancelReason()).contains("invalid watch filter");
    }
  }

  @Test
  void linearizableMemberListNeedsTheLeader() throws Exception {
    BlockingQueue<CompletableFuture<Keyspace>> reads = new LinkedBlockingQueue<>();
    keyspace.heldReads = reads;
    MemberListResponse empty = MemberListResponse.getDefaultInstance();
    assertThat(
            client
                .call("Cluster/MemberList", MemberListRequest.getDefaultInstance(), empty)
                .getMembersList())
        .isNotEmpty();
    try (var call = client.open("Cluster/MemberList", empty)) {
      call.send(MemberListRequest.newBuilder().setLinearizable(true).build());
      call.halfClose();
      reads
          .take()
          .completeExceptionally(new UnavailableException(UnavailableException.Reason.NO_LEADER));
      assertThat(call.end().getDescription()).isEqualTo("etcdserver: no leader");
    }
  }
}
