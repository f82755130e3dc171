package conclave.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import conclave.etcd.ApiClient;
import conclave.etcd.MemoryKeyspace;
import conclave.etcd.TestServer;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.wire.AuthEnableRequest;
import conclave.etcd.wire.AuthUserAddRequest;
import conclave.etcd.wire.AuthUserChangePasswordRequest;
import conclave.etcd.wire.AuthUserGrantRoleRequest;
import conclave.etcd.wire.AuthenticateRequest;
import conclave.keyspace.AuthChange;
import conclave.keyspace.Request;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests hashed and empty passwords. The hashes are from libxcrypt. */
class PasswordsTest {
  private static final String SESAME =
      "$2a$04$abcdefghijklmnopqrstuuinwY/tkBVrn3xrxQI/TgnMHhkvl85RW";
  private static final String EMPTY =
      "$2b$04$abcdefghijklmnopqrstuubyCG3zY1GIXMyxfivm.ClDiInHzxjiq";

  /** Of 40 times U+00FC, which are 80 bytes. */
  private static final String LONG = "$2y$04$abcdefghijklmnopqrstuuOpC9dTG2WsKNcYAQYyllT7OMl4pRk1S";

  private final MemoryKeyspace keyspace = new MemoryKeyspace();
  private TestServer server;
  private ApiClient client;

  @BeforeEach
  void start() throws IOException {
    server = TestServer.conclave(keyspace, EtcdOptions.DEFAULT);
    client = new ApiClient(server.port());
    add("root", "", base64(SESAME));
    call("UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root"));
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private static String base64(String hash) {
    return Base64.getEncoder().encodeToString(hash.getBytes(StandardCharsets.UTF_8));
  }

  private void call(String method, Message.Builder request) {
    client.call("Auth/" + method, request.build().toByteArray());
  }

  private void add(String user, String password, String hashed) {
    call(
        "UserAdd",
        AuthUserAddRequest.newBuilder()
            .setName(user)
            .setPassword(password)
            .setHashedPassword(hashed));
  }

  private void change(String user, String password, String hashed) {
    call(
        "UserChangePassword",
        AuthUserChangePasswordRequest.newBuilder()
            .setName(user)
            .setPassword(password)
            .setHashedPassword(hashed));
  }

  private boolean logsIn(String user, String password) {
    if (!keyspace.applied().auth().isEnabled()) {
      call("AuthEnable", AuthEnableRequest.newBuilder());
    }
    try {
      call("Authenticate", AuthenticateRequest.newBuilder().setName(user).setPassword(password));
      return true;
    } catch (StatusRuntimeException e) {
      assertThat(e).hasMessageContaining("invalid user ID or password");
      return false;
    }
  }

  @Test
  void hashedPasswordIsThePassword() {
    add("bob", "", base64(SESAME));
    change("bob", "", base64(LONG));
    assertThat(logsIn("root", "sesame")).isTrue();
    assertThat(logsIn("bob", "\u00fc".repeat(40))).isTrue();
    for (String wrong : List.of("", "sesame", LONG, base64(LONG))) {
      assertThat(logsIn("bob", wrong)).as(wrong).isFalse();
    }
  }

  @Test
  void emptyPasswordNeverLogsIn() {
    add("added", "", "");
    add("changed", "", base64(SESAME));
    change("changed", "", "");
    add("hashed", "", base64(EMPTY));
    // What version 0.2.0 has stored for such requests.
    keyspace.executeTogether(
        new Request.ChangeAuth(
            AuthChange.withSecret(AuthChange.Kind.ADD_USER, "stored", Credentials.hash(""))));
    assertThat(keyspace.applied().auth().password("added")).isEmpty();
    assertThat(keyspace.applied().auth().password("changed")).isEmpty();
    for (String user : List.of("added", "changed", "hashed", "stored")) {
      assertThat(logsIn(user, "")).as(user).isFalse();
      assertThat(logsIn(user, "\0")).as(user).isFalse();
    }
    assertThat(logsIn("hashed", "\0".repeat(72) + "x")).isFalse();
  }

  @Test
  void invalidChangeKeepsThePassword() {
    for (String hashed :
        List.of(
            SESAME,
            base64("sesame"),
            base64(SESAME + "x"),
            base64(SESAME.replace("$04$", "$31$")))) {
      assertThatThrownBy(() -> change("root", "", hashed))
          .hasMessageStartingWith("INVALID_ARGUMENT: etcdserver: hashedPassword must be");
    }
    assertThatThrownBy(() -> change("root", "x", base64(LONG))).hasMessageContaining("not both");
    assertThatThrownBy(() -> change("root", "", "")).hasMessageContaining("must not be empty");
    assertThatThrownBy(() -> add("root", "", "")).hasMessageContaining("must not be empty");
    assertThat(logsIn("root", "sesame")).isTrue();
  }

  /** It reads the iterations from the first four bytes, and compares with 52 bytes. */
  @Test
  void previousReleaseRefusesABcryptUserAfterOneIteration() {
    byte[] stored = keyspace.applied().auth().password("root");
    assertThat(ByteBuffer.wrap(stored).getInt()).isOne();
    assertThat(stored.length).isGreaterThan(Credentials.NO_PASSWORD.length);
  }
}
