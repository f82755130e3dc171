package conclave.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.values.EtcdVersions;
import conclave.etcd.wire.AuthEnableRequest;
import conclave.etcd.wire.AuthEnableResponse;
import conclave.etcd.wire.AuthStatusResponse;
import conclave.etcd.wire.AuthUserAddRequest;
import conclave.etcd.wire.AuthUserAddResponse;
import conclave.etcd.wire.AuthUserChangePasswordRequest;
import conclave.etcd.wire.AuthUserChangePasswordResponse;
import conclave.etcd.wire.AuthUserGrantRoleRequest;
import conclave.etcd.wire.AuthUserGrantRoleResponse;
import conclave.etcd.wire.AuthenticateRequest;
import conclave.etcd.wire.AuthenticateResponse;
import conclave.etcd.wire.LeaseLeasesRequest;
import conclave.etcd.wire.LeaseLeasesResponse;
import conclave.etcd.wire.MoveLeaderRequest;
import conclave.etcd.wire.PutRequest;
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RangeResponse;
import conclave.etcd.wire.WatchCreateRequest;
import conclave.etcd.wire.WatchRequest;
import conclave.etcd.wire.WatchResponse;
import conclave.keyspace.ImportStep;
import conclave.keyspace.Limits;
import io.grpc.Metadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the contract against Conclave's port, and checks its tokens. */
class ConclaveAuthTest extends AuthContract {
  @Override
  TestServer start(Path directory) throws IOException {
    return TestServer.conclave(new MemoryKeyspace(), EtcdOptions.DEFAULT);
  }

  @Override
  TestServer startWithTokenTtl(Path directory, int seconds) throws IOException {
    return TestServer.conclave(
        new MemoryKeyspace(),
        new EtcdOptions(
            Limits.DEFAULT,
            1_000_000,
            100,
            10,
            2_000_000,
            60_000,
            60_000,
            60_000,
            60_000,
            EtcdVersions.API,
            5_000,
            seconds * 1_000L));
  }

  private static String login(ApiClient client, String password) {
    return login(client, "root", password);
  }

  private static String login(ApiClient client, String user, String password) {
    AuthenticateRequest login =
        AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    return client
        .call("Auth/Authenticate", login, AuthenticateResponse.getDefaultInstance())
        .getToken();
  }

  private static long count(ApiClient client, String token) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    RangeRequest get = RangeRequest.newBuilder().setKey(copyFromUtf8("a")).build();
    return client
        .with(headers)
        .call("KV/Range", get, RangeResponse.getDefaultInstance())
        .getCount();
  }

  private static void enableUsers(ApiClient client) {
    for (String user : new String[] {"root", "alice"}) {
      Message add = AuthUserAddRequest.newBuilder().setName(user).setPassword("r").build();
      client.call("Auth/UserAdd", add, AuthUserAddResponse.getDefaultInstance());
    }
    Message grant = AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build();
    client.call("Auth/UserGrantRole", grant, AuthUserGrantRoleResponse.getDefaultInstance());
    client.call(
        "Auth/AuthEnable",
        AuthEnableRequest.getDefaultInstance(),
        AuthEnableResponse.getDefaultInstance());
  }

  private static ApiClient with(ApiClient client, String... namesAndValues) {
    Metadata headers = new Metadata();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      headers.put(
          Metadata.Key.of(namesAndValues[i], Metadata.ASCII_STRING_MARSHALLER),
          namesAndValues[i + 1]);
    }
    return client.with(headers);
  }

  private static byte[] hash(ApiClient client) {
    return client.call("Maintenance/Hash", new byte[0]);
  }

  @Test
  void tokenHasTwoNamesAndAnOptionalPrefix(@TempDir Path directory) throws Exception {
    try (TestServer server = start(directory);
        ApiClient client = new ApiClient(server.port())) {
      enableUsers(client);
      String root = login(client, "r");
      for (String name : new String[] {"token", "authorization"}) {
        assertThat(hash(with(client, name, root))).isNotEmpty();
        assertThat(hash(with(client, name, "Bearer " + root))).isNotEmpty();
        assertThatThrownBy(() -> hash(with(client, name, "Bearer x")))
            .hasMessage("UNAUTHENTICATED: etcdserver: invalid auth token");
      }
      String alice = login(client, "alice", "r");
      assertThatThrownBy(() -> hash(with(client, "authorization", root, "token", alice)))
          .hasMessage("PERMISSION_DENIED: etcdserver: permission denied");
    }
  }

  @Test
  void moveLeaderNeedsRoot(@TempDir Path directory) throws Exception {
    byte[] toSelf = MoveLeaderRequest.newBuilder().setTargetID(1).build().toByteArray();
    try (TestServer server = start(directory);
        ApiClient client = new ApiClient(server.port())) {
      enableUsers(client);
      ApiClient alice = with(client, "token", login(client, "alice", "r"));
      assertThatThrownBy(() -> alice.call("Maintenance/MoveLeader", toSelf))
          .hasMessage("PERMISSION_DENIED: etcdserver: permission denied");
      ApiClient root = with(client, "token", login(client, "r"));
      assertThat(root.call("Maintenance/MoveLeader", toSelf)).isEmpty();
    }
  }

  @Test
  @Tag("full")
  void badTokenRefusesEachWatcherButNoLogin(@TempDir Path directory) throws Exception {
    String invalid = "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token";
    WatchRequest create =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(copyFromUtf8("a")))
            .build();
    try (TestServer server = start(directory);
        ApiClient client = new ApiClient(server.port())) {
      enableUsers(client);
      ApiClient old = with(client, "token", login(client, "r"));
      var before = old.open("Watch/Watch", WatchResponse.getDefaultInstance());
      before.send(create);
      assertThat(before.next().getCanceled()).isFalse();
      Message change =
          AuthUserChangePasswordRequest.newBuilder().setName("root").setPassword("s").build();
      old.call("Auth/UserChangePassword", change.toByteArray());

      var after = old.open("Watch/Watch", WatchResponse.getDefaultInstance());
      for (var stream : List.of(before, after, after)) {
        stream.send(create);
        WatchResponse refusal = stream.next();
        assertThat(refusal.getCanceled()).isTrue();
        assertThat(refusal.getCancelReason()).isEqualTo(invalid);
      }

      Message put = PutRequest.newBuilder().setKey(copyFromUtf8("a")).build();
      with(client, "token", login(old, "s")).call("KV/Put", put.toByteArray());
      assertThat(before.next().getEventsCount()).isOne();
    }
  }

  @Test
  @Tag("full")
  void tokenIsValidUntilThePasswordChanges(@TempDir Path directory) throws Exception {
    try (TestServer server = start(directory);
        ApiClient client = new ApiClient(server.port())) {
      enableUsers(client);
      String token = login(client, "r");
      assertThat(count(client, token)).isZero();
      String invalid = "UNAUTHENTICATED: etcdserver: invalid auth token";
      for (String other : new String[] {"x", "..", "cm9vdA.", token + "A", token.substring(1)}) {
        assertThatThrownBy(() -> count(client, other)).hasMessage(invalid);
      }
      assertThatThrownBy(() ->
              client.call(
                  "Lease/LeaseLeases",
                  LeaseLeasesRequest.getDefaultInstance(),
                  LeaseLeasesResponse.getDefaultInstance()))
          .hasMessage("INVALID_ARGUMENT: etcdserver: user name is empty");
      Metadata headers = new Metadata();
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
      Message change =
          AuthUserChangePasswordRequest.newBuilder().setName("root").setPassword("s").build();
      client
          .with(headers)
          .call(
              "Auth/UserChangePassword",
              change,
              AuthUserChangePasswordResponse.getDefaultInstance());
      assertThatThrownBy(() -> count(client, token)).hasMessage(invalid);
      assertThat(count(client, login(client, "s"))).isZero();
    }
  }

  @Test
  @Tag("full")
  void methodsOnAllKeysNeedRoot(@TempDir Path directory) throws Exception {
    try (TestServer server = start(directory);
        ApiClient client = new ApiClient(server.port())) {
      enableUsers(client);
      ApiClient alice = with(client, "token", login(client, "alice", "r"));
      for (String method :
          List.of("Maintenance/HashKV", "Maintenance/Snapshot", "Cluster/MemberAdd")) {
        assertThatThrownBy(() -> alice.call(method, new byte[0]))
            .hasMessageContaining("permission denied");
      }
      byte[] begin =
          BytesValue.of(ByteString.copyFrom(new ImportStep.Begin(1, 1, false).toBytes()))
              .toByteArray();
      assertThatThrownBy(() -> alice.call("conclave.Keys/Import", begin))
          .hasMessageContaining("permission denied");
      assertThat(
              AuthStatusResponse.parseFrom(client.call("Auth/AuthStatus", new byte[0]))
                  .getEnabled())
          .isTrue();
    }
  }
}
