package conclave.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import conclave.etcd.wire.AuthenticateRequest;
import conclave.etcd.wire.AuthenticateResponse;
import conclave.etcd.wire.PutRequest;
import conclave.etcd.wire.WatchCreateRequest;
import conclave.etcd.wire.WatchRequest;
import conclave.etcd.wire.WatchResponse;
import conclave.harness.Await;
import conclave.harness.Etcdctl;
import io.grpc.Metadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and roles with {@code etcdctl}. The same test runs against etcd. */
abstract class AuthContract {
  private static final String DENIED = "Error: etcdserver: permission denied";
  private static final Message PUT = PutRequest.newBuilder().setKey(copyFromUtf8("a")).build();
  private static final Message WATCH =
      WatchRequest.newBuilder()
          .setCreateRequest(WatchCreateRequest.newBuilder().setKey(copyFromUtf8("a")))
          .build();

  private Etcdctl etcdctl = new Etcdctl(0);

  abstract TestServer start(Path directory) throws IOException;

  abstract TestServer startWithTokenTtl(Path directory, int seconds) throws IOException;

  private String run(String command) throws Exception {
    return etcdctl.run(command.split(" "));
  }

  private String alice(String command) throws Exception {
    return run("--user=alice:a " + command);
  }

  private String root(String command) throws Exception {
    return run("--user=root:r " + command);
  }

  @Test
  @Tag("full")
  void usersAndRolesAreManagedAndChecked(@TempDir Path directory) throws Exception {
    Etcdctl.assertInstalled();
    try (TestServer server = start(directory)) {
      etcdctl = new Etcdctl(server.port());
      manageUsersAndRoles();
      checkPermissions();
      manageAsRoot();
    }
  }

  @Test
  @Tag("full")
  void unusedTokenExpiresButItsWatcherContinues(@TempDir Path directory) throws Exception {
    try (TestServer server = startWithTokenTtl(directory, 2);
        ApiClient client = new ApiClient(server.port())) {
      etcdctl = new Etcdctl(server.port());
      run("user add root:r");
      run("auth enable");
      ApiClient idle = asRoot(client);
      var watch = idle.open("Watch/Watch", WatchResponse.getDefaultInstance());
      watch.send(WATCH);
      assertThat(watch.next().getCanceled()).isFalse();

      // etcd looks for expired tokens once a second.
      long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(3_500);
      Await.until("the token is older than its TTL", () -> System.nanoTime() > endNanos);

      assertThatThrownBy(() -> idle.call("KV/Put", PUT.toByteArray()))
          .hasMessage("UNAUTHENTICATED: etcdserver: invalid auth token");
      var late = idle.open("Watch/Watch", WatchResponse.getDefaultInstance());
      late.send(WATCH);
      assertThat(late.next().getCanceled()).isTrue();
      asRoot(client).call("KV/Put", PUT.toByteArray());
      assertThat(watch.next().getEventsCount()).isOne();
    }
  }

  private static ApiClient asRoot(ApiClient client) {
    Message login = AuthenticateRequest.newBuilder().setName("root").setPassword("r").build();
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
        client
            .call("Auth/Authenticate", login, AuthenticateResponse.getDefaultInstance())
            .getToken());
    return client.with(headers);
  }

  private void manageUsersAndRoles() throws Exception {
    assertThat(run("auth enable")).isEqualTo("Error: etcdserver: root user does not exist");
    assertThat(run("user add root:r")).isEqualTo("User root created");
    assertThat(run("user add root:r")).isEqualTo("Error: etcdserver: user name already exists");
    assertThat(run("user add alice:a")).isEqualTo("User alice created");
    assertThat(run("user add bob --no-password")).isEqualTo("User bob created");
    assertThat(run("user list")).isEqualTo("alice\nbob\nroot");
    assertThat(run("user get zed")).isEqualTo("Error: etcdserver: user name not found");
    assertThat(run("role add reader")).isEqualTo("Role reader created");
    assertThat(run("role add reader")).isEqualTo("Error: etcdserver: role name already exists");
    assertThat(run("role get zed")).isEqualTo("Error: etcdserver: role name not found");
    for (String permission : new String[] {"read a b", "readwrite c", "write --prefix d"}) {
      assertThat(run("role grant-permission reader " + permission))
          .isEqualTo("Role reader updated");
    }
    assertThat(run("role get reader"))
        .isEqualTo(
            "Role reader\nKV Read:\n\t[a, b) (prefix a)\n\tc\nKV Write:\n\tc\n\t[d, e) (prefix d)");
    assertThat(run("role revoke-permission reader x"))
        .isEqualTo("Error: etcdserver: permission is not granted to the role");
    assertThat(run("user grant-role alice reader"))
        .isEqualTo("Role reader is granted to user alice");
    assertThat(run("user grant-role alice zed"))
        .isEqualTo("Error: etcdserver: role name not found");
    assertThat(run("user revoke-role alice zed"))
        .isEqualTo("Error: etcdserver: role is not granted to the user");
    assertThat(run("user get alice")).isEqualTo("User: alice\nRoles: reader");
    assertThat(run("auth enable")).isEqualTo("Authentication Enabled");
  }

  private void checkPermissions() throws Exception {
    assertThat(run("put a 1")).isEqualTo("Error: etcdserver: user name is empty");
    assertThat(run("get a")).isEqualTo("Error: etcdserver: user name is empty");
    assertThat(run("watch a")).contains("etcdserver: user name is empty");
    assertThat(run("user list")).isEqualTo("Error: etcdserver: user name is empty");
    assertThat(run("--user=alice:x put a 1"))
        .isEqualTo("Error: etcdserver: authentication failed, invalid user ID or password");
    assertThat(root("put a 1")).isEqualTo("OK");
    assertThat(alice("get a")).isEqualTo("a\n1");
    assertThat(alice("get a b")).isEqualTo("a\n1");
    assertThat(alice("get a d")).isEqualTo(DENIED);
    assertThat(alice("get --from-key a")).isEqualTo(DENIED);
    assertThat(alice("put a 1")).isEqualTo(DENIED);
    assertThat(alice("put d1 1")).isEqualTo("OK");
    assertThat(alice("put d1 1 --prev-kv")).isEqualTo(DENIED);
    assertThat(alice("del d1 --prev-kv")).isEqualTo(DENIED);
    assertThat(alice("del d1")).isEqualTo("1");
    assertThat(alice("watch d1")).contains("etcdserver: permission denied");
    assertThat(alice("user list")).isEqualTo(DENIED);
    assertThat(alice("user get alice")).isEqualTo("User: alice\nRoles: reader");
    assertThat(alice("user get root")).isEqualTo(DENIED);
    assertThat(alice("role get reader")).startsWith("Role reader\n");
    assertThat(alice("role get root")).isEqualTo(DENIED);
    assertThat(alice("member list")).contains(", started, member1, ");
    String lease = root("lease grant 100").split(" ")[1];
    assertThat(root("put z 1 --lease=" + lease)).isEqualTo("OK");
    assertThat(alice("put d2 1 --lease=" + lease)).isEqualTo(DENIED);
    assertThat(alice("lease revoke " + lease)).contains("etcdserver: permission denied");
    assertThat(root("lease revoke " + lease)).endsWith(" revoked");
  }

  private void manageAsRoot() throws Exception {
    String invalid = "Error: etcdserver: invalid auth management";
    assertThat(root("user delete root")).isEqualTo(invalid);
    assertThat(root("role delete root")).isEqualTo(invalid);
    assertThat(root("user revoke-role root root")).isEqualTo(invalid);
    assertThat(root("role delete reader")).isEqualTo("Role reader deleted");
    assertThat(root("user get alice")).isEqualTo("User: alice\nRoles:");
    assertThat(alice("get a")).isEqualTo(DENIED);
    assertThat(root("user delete alice")).isEqualTo("User alice deleted");
    assertThat(alice("get a")).contains("authentication failed, invalid user ID or password");
    assertThat(root("auth disable")).isEqualTo("Authentication Disabled");
    assertThat(run("get a")).isEqualTo("a\n1");
    assertThat(root("get a")).isEqualTo("a\n1");
  }
}
