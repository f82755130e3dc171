package conclave.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import conclave.etcd.wire.AuthEnableRequest;
import conclave.etcd.wire.AuthEnableResponse;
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
import conclave.etcd.wire.RangeRequest;
import conclave.etcd.wire.RangeResponse;
import io.grpc.Metadata;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the contract against Conclave's port, and checks its tokens. */
class ConclaveAuthTest extends AuthContract {
  @Override
  TestServer start(Path directory) throws IOException {
    return TestServer.conclave(new MemoryKeyspace(), EtcdOptions.DEFAULT);
  }

  private static String login(ApiClient client, String password) {
    AuthenticateRequest login =
        AuthenticateRequest.newBuilder().setName("root").setPassword(password).build();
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

  @Test
  void tokenIsValidUntilThePasswordChanges(@TempDir Path directory) throws Exception {
    try (TestServer server = start(directory);
        ApiClient client = new ApiClient(server.port())) {
      Message add = AuthUserAddRequest.newBuilder().setName("root").setPassword("r").build();
      client.call("Auth/UserAdd", add, AuthUserAddResponse.getDefaultInstance());
      Message grant = AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build();
      client.call("Auth/UserGrantRole", grant, AuthUserGrantRoleResponse.getDefaultInstance());
      client.call(
          "Auth/AuthEnable",
          AuthEnableRequest.getDefaultInstance(),
          AuthEnableResponse.getDefaultInstance());
      String token = login(client, "r");
      assertThat(count(client, token)).isZero();
      String invalid = "UNAUTHENTICATED: etcdserver: invalid auth token";
      for (String other : new String[] {"x", "..", "cm9vdA.", token + "A", token.substring(1)}) {
        assertThatThrownBy(() -> count(client, other)).hasMessage(invalid);
      }
      assertThatThrownBy(
              () ->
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
}
