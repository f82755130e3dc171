package conclave.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import conclave.etcd.wire.AlarmMember;
import conclave.etcd.wire.AlarmRequest;
import conclave.etcd.wire.AlarmRequest.AlarmAction;
import conclave.etcd.wire.AlarmResponse;
import conclave.etcd.wire.AlarmType;
import conclave.etcd.wire.DefragmentRequest;
import conclave.etcd.wire.DefragmentResponse;
import conclave.etcd.wire.DeleteRangeRequest;
import conclave.etcd.wire.DeleteRangeResponse;
import conclave.etcd.wire.HashKVRequest;
import conclave.etcd.wire.HashKVResponse;
import conclave.etcd.wire.HashRequest;
import conclave.etcd.wire.HashResponse;
import conclave.etcd.wire.LeaseGrantRequest;
import conclave.etcd.wire.LeaseGrantResponse;
import conclave.etcd.wire.LeaseKeepAliveRequest;
import conclave.etcd.wire.LeaseKeepAliveResponse;
import conclave.etcd.wire.LeaseLeasesRequest;
import conclave.etcd.wire.LeaseLeasesResponse;
import conclave.etcd.wire.LeaseStatus;
import conclave.etcd.wire.LeaseTimeToLiveRequest;
import conclave.etcd.wire.LeaseTimeToLiveResponse;
import conclave.etcd.wire.MemberListRequest;
import conclave.etcd.wire.MemberListResponse;
import conclave.etcd.wire.PutRequest;
import conclave.etcd.wire.PutResponse;
import conclave.etcd.wire.RequestOp;
import conclave.etcd.wire.StatusRequest;
import conclave.etcd.wire.StatusResponse;
import conclave.etcd.wire.TxnRequest;
import conclave.etcd.wire.TxnResponse;
import conclave.etcd.wire.WatchCancelRequest;
import conclave.etcd.wire.WatchCreateRequest;
import conclave.etcd.wire.WatchCreateRequest.FilterType;
import conclave.etcd.wire.WatchProgressRequest;
import conclave.etcd.wire.WatchRequest;
import conclave.etcd.wire.WatchResponse;
import conclave.keyspace.Event;
import conclave.keyspace.KeyspaceContract;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What clients of etcd see on the wire. The same tests run against etcd. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ApiContract extends KeyspaceContract {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private TestServer server;
  private ApiClient client;

  abstract TestServer start(Path directory) throws IOException;

  @BeforeAll
  void connect(@TempDir Path directory) throws IOException {
    server = start(directory);
    client = new ApiClient(server.port());
  }

  @AfterAll
  void disconnect() {
    if (client != null) {
      client.close();
      server.close();
    }
  }

  int port() {
    return server.port();
  }

  ApiClient client() {
    return client;
  }

  // --- the contract of the keyspace

  @Override
  protected Reply run(Request request) {
    return new KeyspaceClient(client).run(request);
  }

  @Override
  protected List<Event> events(long from, long to) {
    return new KeyspaceClient(client).events(from, to);
  }

  // --- watches

  private ApiClient.Stream<WatchResponse> watch() {
    return client.open("Watch/Watch", WatchResponse.getDefaultInstance());
  }

  private static WatchCreateRequest.Builder all() {
    return WatchCreateRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO);
  }

  private static WatchCreateRequest.Builder key(String key) {
    return WatchCreateRequest.newBuilder().setKey(copyFromUtf8(key));
  }

  private static WatchRequest create(WatchCreateRequest.Builder request) {
    return WatchRequest.newBuilder().setCreateRequest(request).build();
  }

  private static WatchRequest cancel(long id) {
    return WatchRequest.newBuilder()
        .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
        .build();
  }

  private static WatchRequest progress() {
    return WatchRequest.newBuilder()
        .setProgressRequest(WatchProgressRequest.getDefaultInstance())
        .build();
  }

  private long put(String key, String value) {
    return put(key, copyFromUtf8(value));
  }

  private long put(String key, ByteString value) {
    PutRequest request = PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(value).build();
    return client
        .call("KV/Put", request, PutResponse.getDefaultInstance())
        .getHeader()
        .getRevision();
  }

  private long delete(String key, String end) {
    DeleteRangeRequest request =
        DeleteRangeRequest.newBuilder()
            .setKey(copyFromUtf8(key))
            .setRangeEnd(copyFromUtf8(end))
            .build();
    return client
        .call("KV/DeleteRange", request, DeleteRangeResponse.getDefaultInstance())
        .getHeader()
        .getRevision();
  }

  /** A reply without its header, except for the revision. */
  private static WatchResponse body(WatchResponse response) {
    WatchResponse.Builder body = response.toBuilder();
    body.getHeaderBuilder().clearClusterId().clearMemberId().clearRaftTerm();
    return body.build();
  }

  private static WatchResponse.Builder reply(long revision, long id) {
    WatchResponse.Builder reply = WatchResponse.newBuilder().setWatchId(id);
    reply.getHeaderBuilder().setRevision(revision);
    return reply;
  }

  private static List<String> texts(WatchResponse response) {
    return response.getEventsList().stream()
        .map(event ->
            event.getType()
                + " "
                + event.getKv().getKey().toStringUtf8()
                + "="
                + event.getKv().getValue().toStringUtf8()
                + (event.hasPrevKv()
                    ? " before=" + event.getPrevKv().getValue().toStringUtf8()
                    : ""))
        .toList();
  }

  @Test
  void watcherGetsTheEventsAfterItsCreation() throws Exception {
    long start = put("a", "1");
    try (ApiClient.Stream<WatchResponse> stream = watch()) {
      stream.send(create(key("a")));
      stream.send(create(key("b").setPrevKv(true).setWatchId(5)));
      assertThat(body(stream.next())).isEqualTo(reply(start, 0).setCreated(true).build());
      assertThat(body(stream.next())).isEqualTo(reply(start, 5).setCreated(true).build());
      put("a", "2");
      put("b", "1");
      put("b", "2");
      WatchResponse first = stream.next();
      assertThat(texts(first)).containsExactly("PUT a=2");
      assertThat(body(first).toBuilder().clearEvents().build())
          .isEqualTo(reply(start + 1, 0).build());
      assertThat(texts(stream.next())).containsExactly("PUT b=1");
      assertThat(texts(stream.next())).containsExactly("PUT b=2 before=1");
    }
  }

  @Test
  void watcherResumesFromAnOldRevision() throws Exception {
    long first = put("a", "1");
    put("b", "1");
    put("a", "2");
    delete("a", "");
    try (ApiClient.Stream<WatchResponse> stream = watch()) {
      stream.send(create(key("a").setStartRevision(first + 1).setPrevKv(true)));
      assertThat(stream.next().getCreated()).isTrue();
      List<String> events = new ArrayList<>();
      while (events.size() < 2) {
        events.addAll(texts(stream.next()));
      }
      assertThat(events).containsExactly("PUT a=2 before=1", "DELETE a= before=2");
    }
  }

  @Test
  void watcherOfTheFutureWaits() throws Exception {
    long revision = put("a", "1");
    try (ApiClient.Stream<WatchResponse> stream = watch()) {
      stream.send(create(key("a").setStartRevision(revision + 2)));
      assertThat(stream.next().getCreated()).isTrue();
      put("a", "2");
      put("a", "3");
      assertThat(texts(stream.next())).containsExactly("PUT a=3");
    }
  }

  @Test
  void filtersDropEvents() throws Exception {
    try (ApiClient.Stream<WatchResponse> stream = watch()) {
      stream.send(create(all().addFilters(FilterType.NOPUT)));
      stream.send(create(all().addFilters(FilterType.NODELETE)));
      stream.next();
      stream.next();
      put("a", "1");
      assertThat(stream.next().getWatchId()).isEqualTo(1);
      delete("a", "");
      assertThat(stream.next().getWatchId()).isEqualTo(0);
    }
  }

  @Test
  void compactedRevisionCancelsTheWatcher() throws Exception {
    long first = put("a", "1");
    put("a", "2");
    long last = put("a", "3");
    run(new Request.Compact(last));
    try (ApiClient.Stream<WatchResponse> stream = watch()) {
      stream.send(create(key("a").setStartRevision(first)));
      assertThat(body(stream.next())).isEqualTo(reply(last, 0).setCreated(true).build());
      assertThat(body(stream.next()))
          .isEqualTo(reply(0, 0).setCanceled(true).setCompactRevision(last).build());
      stream.send(create(key("a")));
      assertThat(stream.next().getWatchId()).isEqualTo(1);
    }
  }

  @Test
  void impossibleWatcherIsRefused() throws Exception {
    long revision = put("a", "1");
    try (ApiClient.Stream<WatchResponse> stream = watch()) {
      stream.send(create(key("b").setRangeEnd(copyFromUtf8("a"))));
      assertThat(body(stream.next())).isEqualTo(refused(revision, "mvcc: watcher range is empty"));
      stream.send(create(key("b").setWatchId(3)));
      stream.next();
      stream.send(create(key("b").setWatchId(3)));
      assertThat(body(stream.next()))
          .isEqualTo(refused(revision, "mvcc: duplicate watch ID provided on the WatchStream"));
    }
  }

  private static WatchResponse refused(long revision, String reason) {
    return reply(revision, -1).setCreated(true).setCanceled(true).setCancelReason(reason).build();
  }

  @Test
  void cancelledWatcherGetsNothing() throws Exception {
    long revision = put("a", "1");
    try (ApiClient.Stream<WatchResponse> stream = watch()) {
      stream.send(create(key("a")));
      stream.next();
      stream.send(cancel(17));
      stream.send(cancel(0));
      assertThat(body(stream.next())).isEqualTo(reply(revision, 0).setCanceled(true).build());
      put("a", "2");
      stream.send(progress());
      assertThat(body(stream.next())).isEqualTo(reply(revision + 1, -1).build());
    }
  }

  /** Deleted values are in the previous state, so an event can be much larger than its request. */
  @Test
  void largeRepliesAreCutOnRequest() throws Exception {
    ByteString large = ByteString.copyFrom(new byte[900_000]);
    for (String key : List.of("a", "b", "c")) {
      put(key, large);
    }
    long deleted = delete("a", "d");
    try (ApiClient.Stream<WatchResponse> stream = watch()) {
      stream.send(create(all().setStartRevision(deleted).setPrevKv(true).setFragment(true)));
      stream.next();
      WatchResponse part = stream.next();
      assertThat(part.getFragment()).isTrue();
      assertThat(part.getEventsCount()).isEqualTo(2);
      WatchResponse last = stream.next();
      assertThat(last.getFragment()).isFalse();
      assertThat(last.getEventsCount()).isEqualTo(1);
      stream.send(create(all().setStartRevision(deleted).setPrevKv(true)));
      stream.next();
      assertThat(stream.next().getEventsCount()).isEqualTo(3);
    }
  }

  // --- leases

  private LeaseTimeToLiveResponse timeToLive(long lease) {
    return client.call(
        "Lease/LeaseTimeToLive",
        LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build(),
        LeaseTimeToLiveResponse.getDefaultInstance());
  }

  @Test
  void leaseIsKeptAlive() throws Exception {
    LeaseGrantResponse lease =
        client.call(
            "Lease/LeaseGrant",
            LeaseGrantRequest.newBuilder().setTTL(1_000).build(),
            LeaseGrantResponse.getDefaultInstance());
    long id = lease.getID();
    assertThat(id).isPositive();
    try (ApiClient.Stream<LeaseKeepAliveResponse> stream =
        client.open("Lease/LeaseKeepAlive", LeaseKeepAliveResponse.getDefaultInstance())) {
      stream.send(LeaseKeepAliveRequest.newBuilder().setID(id).build());
      stream.send(LeaseKeepAliveRequest.newBuilder().setID(12_345).build());
      assertThat(stream.next().getTTL()).isEqualTo(1_000);
      LeaseKeepAliveResponse unknown = stream.next();
      assertThat(unknown.getID()).isEqualTo(12_345);
      assertThat(unknown.getTTL()).isZero();
      stream.halfClose();
      assertThat(stream.end().getCode()).isEqualTo(Status.Code.OK);
    }
    run(new Request.Put(new byte[] {'k'}, new byte[0], id, false, false, false));
    LeaseTimeToLiveResponse time = timeToLive(id);
    assertThat(time.getGrantedTTL()).isEqualTo(1_000);
    assertThat(time.getTTL()).isBetween(900L, 1_000L);
    assertThat(time.getKeysList()).containsExactly(copyFromUtf8("k"));
    assertThat(
            client
                .call(
                    "Lease/LeaseLeases",
                    LeaseLeasesRequest.getDefaultInstance(),
                    LeaseLeasesResponse.getDefaultInstance())
                .getLeasesList())
        .contains(LeaseStatus.newBuilder().setID(id).build());
    run(new Request.LeaseRevoke(id));
    LeaseTimeToLiveResponse gone = timeToLive(id);
    assertThat(gone.getTTL()).isEqualTo(-1);
    assertThat(gone.getID()).isEqualTo(id);
    assertThat(gone.getGrantedTTL()).isZero();
  }

  @Test
  void expiredLeaseDeletesItsKeys() throws Exception {
    run(new Request.LeaseGrant(7, 1));
    run(new Request.Put(new byte[] {'k'}, new byte[0], 7, false, false, false));
    try (ApiClient.Stream<WatchResponse> stream = watch()) {
      stream.send(create(key("k")));
      stream.next();
      assertThat(texts(stream.next())).containsExactly("DELETE k=");
    }
  }

  // --- the server

  @Test
  void serverDescribesItself() {
    StatusResponse status = status();
    assertThat(status.getVersion()).matches("3\\.\\d+\\.\\d+");
    assertThat(status.getLeader()).isEqualTo(status.getHeader().getMemberId());
    assertThat(status.getErrorsList()).isEmpty();
    MemberListResponse members =
        client.call(
            "Cluster/MemberList",
            MemberListRequest.getDefaultInstance(),
            MemberListResponse.getDefaultInstance());
    assertThat(members.getHeader().getRevision()).isZero();
    assertThat(members.getHeader().getClusterId()).isEqualTo(status.getHeader().getClusterId());
    assertThat(members.getMembersCount()).isEqualTo(1);
    assertThat(members.getMembers(0).getID()).isEqualTo(status.getLeader());
    assertThat(members.getMembers(0).getName()).isEqualTo("member1");
    assertThat(members.getMembers(0).getClientURLsList()).hasSize(1);
  }

  private StatusResponse status() {
    return client.call(
        "Maintenance/Status",
        StatusRequest.getDefaultInstance(),
        StatusResponse.getDefaultInstance());
  }

  private List<AlarmMember> alarm(AlarmAction action, AlarmType type) {
    AlarmRequest request =
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(status().getHeader().getMemberId())
            .setAlarm(type)
            .build();
    return client
        .call("Maintenance/Alarm", request, AlarmResponse.getDefaultInstance())
        .getAlarmsList();
  }

  final void raiseAlarm() {
    alarm(AlarmAction.ACTIVATE, AlarmType.NOSPACE);
  }

  final void clearAlarm() {
    alarm(AlarmAction.DEACTIVATE, AlarmType.NOSPACE);
  }

  @Test
  void alarmRefusesPutsUntilItIsCleared() throws Exception {
    put("a", "1");
    assertThat(alarm(AlarmAction.GET, AlarmType.NONE)).isEmpty();
    List<AlarmMember> raised = alarm(AlarmAction.ACTIVATE, AlarmType.NOSPACE);
    assertThat(raised).hasSize(1);
    assertThat(alarm(AlarmAction.GET, AlarmType.NONE)).isEqualTo(raised);
    assertThat(alarm(AlarmAction.GET, AlarmType.NOSPACE)).isEqualTo(raised);
    assertThat(alarm(AlarmAction.GET, AlarmType.CORRUPT)).isEmpty();
    assertThat(status().getErrors(0).strip())
        .isEqualTo(
            "memberID:" + Long.toUnsignedString(raised.get(0).getMemberID()) + " alarm:NOSPACE");
    String text = "etcdserver: mvcc: database space exceeded";
    assertFails(Status.Code.RESOURCE_EXHAUSTED, text, () -> put("a", "2"));
    assertFails(
        Status.Code.RESOURCE_EXHAUSTED, text, () -> client.call("Lease/LeaseGrant", new byte[0]));
    delete("a", "b");
    assertThat(alarm(AlarmAction.DEACTIVATE, AlarmType.NONE)).isEmpty();
    assertThat(alarm(AlarmAction.DEACTIVATE, AlarmType.NOSPACE)).isEqualTo(raised);
    assertThat(alarm(AlarmAction.DEACTIVATE, AlarmType.NOSPACE)).isEmpty();
    put("a", "1");
  }

  @Test
  void keysHaveAHash() {
    client.call(
        "Maintenance/Defragment",
        DefragmentRequest.getDefaultInstance(),
        DefragmentResponse.getDefaultInstance());
    long revision = put("a", "1");
    HashKVResponse hash =
        client.call(
            "Maintenance/HashKV",
            HashKVRequest.getDefaultInstance(),
            HashKVResponse.getDefaultInstance());
    assertThat(hash.getHeader().getRevision()).isEqualTo(revision);
    assertThat(hash.getHash()).isNotZero();
  }

  private HashResponse hash() {
    return client.call(
        "Maintenance/Hash", HashRequest.getDefaultInstance(), HashResponse.getDefaultInstance());
  }

  @Test
  void hashChangesWithTheKeys() {
    int before = hash().getHash();
    long revision = put("a", "1");
    HashResponse after = hash();
    assertThat(after.getHeader().getRevision()).isEqualTo(revision);
    assertThat(after.getHash()).isNotEqualTo(before);
  }

  // --- nested transactions

  /** Puts a key inside of {@code levels} transactions. */
  private byte[] putNested(int levels) {
    RequestOp.Builder operation =
        RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(copyFromUtf8("a")));
    for (int i = 0; i < levels; i++) {
      operation =
          RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addSuccess(operation));
    }
    return client.call("KV/Txn", operation.getRequestTxn().toByteArray());
  }

  @Test
  void nestedTransactionHasAnEmptyHeader() throws Exception {
    TxnResponse nested = TxnResponse.parseFrom(putNested(2)).getResponses(0).getResponseTxn();
    assertThat(nested.hasHeader()).isTrue();
    assertThat(nested.getHeader().getSerializedSize()).isZero();
  }

  @Test
  void onlyTheNumberOfOperationsLimitsNesting() {
    long before = put("b", "1");
    putNested(128);
    for (int levels : new int[] {129, 200}) {
      assertFails(
          Status.Code.INVALID_ARGUMENT,
          "etcdserver: too many operations in txn request",
          () -> putNested(levels));
    }
    assertThat(put("b", "2")).isEqualTo(before + 2);
  }

  // --- bad input

  private static void assertFails(Status.Code code, String text, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            failure -> {
              assertThat(failure.getStatus().getCode()).isEqualTo(code);
              assertThat(failure.getStatus().getDescription()).startsWith(text);
            });
  }

  @Test
  void badInputIsRefusedWithoutHarm() throws Exception {
    try (ApiClient.Stream<WatchResponse> stream = watch()) {
      stream.send(create(all()));
      stream.next();
      assertFails(
          Status.Code.INTERNAL,
          "grpc: error unmarshalling request: ",
          () -> client.call("KV/Put", new byte[] {10, 5, 1}));
      assertFails(Status.Code.UNIMPLEMENTED, "unknown ", () -> client.call("KV/Get", new byte[0]));
      assertFails(
          Status.Code.INVALID_ARGUMENT,
          "etcdserver: request is too large",
          () -> put("a", ByteString.copyFrom(new byte[1_572_864])));
      assertFails(
          Status.Code.RESOURCE_EXHAUSTED,
          "grpc: received message larger than max (2097160 vs. 2097152)",
          () -> put("a", ByteString.copyFrom(new byte[2_097_152])));
      put("a", "1");
      assertThat(texts(stream.next())).containsExactly("PUT a=1");
    }
  }
}
