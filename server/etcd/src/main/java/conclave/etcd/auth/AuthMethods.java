package conclave.etcd.auth;

import com.google.protobuf.Message;
import conclave.etcd.rpc.GrpcStatus;
import conclave.etcd.rpc.LazyMessage;
import conclave.etcd.rpc.ReplyStream;
import conclave.etcd.rpc.RpcMethod;
import conclave.etcd.translation.RequestTranslator;
import conclave.etcd.translation.Responses;
import conclave.etcd.values.WireValues;
import conclave.etcd.wire.AuthDisableRequest;
import conclave.etcd.wire.AuthDisableResponse;
import conclave.etcd.wire.AuthEnableRequest;
import conclave.etcd.wire.AuthEnableResponse;
import conclave.etcd.wire.AuthRoleAddRequest;
import conclave.etcd.wire.AuthRoleAddResponse;
import conclave.etcd.wire.AuthRoleDeleteRequest;
import conclave.etcd.wire.AuthRoleDeleteResponse;
import conclave.etcd.wire.AuthRoleGetRequest;
import conclave.etcd.wire.AuthRoleGetResponse;
import conclave.etcd.wire.AuthRoleGrantPermissionRequest;
import conclave.etcd.wire.AuthRoleGrantPermissionResponse;
import conclave.etcd.wire.AuthRoleListRequest;
import conclave.etcd.wire.AuthRoleListResponse;
import conclave.etcd.wire.AuthRoleRevokePermissionRequest;
import conclave.etcd.wire.AuthRoleRevokePermissionResponse;
import conclave.etcd.wire.AuthStatusRequest;
import conclave.etcd.wire.AuthStatusResponse;
import conclave.etcd.wire.AuthUserAddRequest;
import conclave.etcd.wire.AuthUserAddResponse;
import conclave.etcd.wire.AuthUserChangePasswordRequest;
import conclave.etcd.wire.AuthUserChangePasswordResponse;
import conclave.etcd.wire.AuthUserDeleteRequest;
import conclave.etcd.wire.AuthUserDeleteResponse;
import conclave.etcd.wire.AuthUserGetRequest;
import conclave.etcd.wire.AuthUserGetResponse;
import conclave.etcd.wire.AuthUserGrantRoleRequest;
import conclave.etcd.wire.AuthUserGrantRoleResponse;
import conclave.etcd.wire.AuthUserListRequest;
import conclave.etcd.wire.AuthUserListResponse;
import conclave.etcd.wire.AuthUserRevokeRoleRequest;
import conclave.etcd.wire.AuthUserRevokeRoleResponse;
import conclave.etcd.wire.AuthenticateRequest;
import conclave.etcd.wire.AuthenticateResponse;
import conclave.etcd.wire.ResponseHeader;
import conclave.http.WorkerPool;
import conclave.keyspace.Auth;
import conclave.keyspace.AuthChange;
import conclave.keyspace.AuthChange.Kind;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.MappedList;
import conclave.keyspace.Refusal;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.keyspace.UnavailableException.Reason;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The service Auth: users, roles and tokens. */
public final class AuthMethods {
  public static final String AUTHENTICATE = "/etcdserverpb.Auth/Authenticate";

  /** Clients that may wait to log in, for example after a restart. */
  private static final int MAX_LOGINS = 1_000;

  private static final GrpcStatus TOO_SHORT =
      GrpcStatus.invalid(
          "this server's FIPS module needs a password of at least "
              + Credentials.FIPS_PASSWORD_BYTES
              + " bytes");

  private final KeyspaceService service;
  private final Tokens tokens;

  /** Hashes passwords, each of which takes a core for some 50 ms. */
  private final WorkerPool logins;

  public AuthMethods(KeyspaceService service, Tokens tokens) {
    this.service = service;
    this.tokens = tokens;
    int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    this.logins =
        new WorkerPool(threads, MAX_LOGINS, new DefaultThreadFactory("conclave-etcd-login", true));
  }

  public List<RpcMethod<?>> all() {
    return List.of(
        RpcMethod.unary(AUTHENTICATE, AuthenticateRequest.getDefaultInstance(), this::authenticate),
        method(
            "AuthEnable",
            AuthEnableRequest.getDefaultInstance(),
            request -> AuthChange.withSecret(Kind.ENABLE, "", signingKey()),
            header -> AuthEnableResponse.newBuilder().setHeader(header).build()),
        method(
            "AuthDisable",
            AuthDisableRequest.getDefaultInstance(),
            request -> AuthChange.of(Kind.DISABLE, "", ""),
            header -> AuthDisableResponse.newBuilder().setHeader(header).build()),
        unary("AuthStatus", AuthStatusRequest.getDefaultInstance(), this::status),
        unary("UserAdd", AuthUserAddRequest.getDefaultInstance(), this::addUser),
        unary(
            "UserChangePassword",
            AuthUserChangePasswordRequest.getDefaultInstance(),
            this::changePassword),
        method(
            "UserDelete",
            AuthUserDeleteRequest.getDefaultInstance(),
            request -> AuthChange.of(Kind.DELETE_USER, request.getName(), ""),
            header -> AuthUserDeleteResponse.newBuilder().setHeader(header).build()),
        method(
            "UserGrantRole",
            AuthUserGrantRoleRequest.getDefaultInstance(),
            request -> AuthChange.of(Kind.GRANT_ROLE, request.getUser(), request.getRole()),
            header -> AuthUserGrantRoleResponse.newBuilder().setHeader(header).build()),
        method(
            "UserRevokeRole",
            AuthUserRevokeRoleRequest.getDefaultInstance(),
            request -> AuthChange.of(Kind.REVOKE_ROLE, request.getName(), request.getRole()),
            header -> AuthUserRevokeRoleResponse.newBuilder().setHeader(header).build()),
        method(
            "RoleAdd",
            AuthRoleAddRequest.getDefaultInstance(),
            request -> AuthChange.of(Kind.ADD_ROLE, "", request.getName()),
            header -> AuthRoleAddResponse.newBuilder().setHeader(header).build()),
        method(
            "RoleDelete",
            AuthRoleDeleteRequest.getDefaultInstance(),
            request -> AuthChange.of(Kind.DELETE_ROLE, "", request.getRole()),
            header -> AuthRoleDeleteResponse.newBuilder().setHeader(header).build()),
        method(
            "RoleGrantPermission",
            AuthRoleGrantPermissionRequest.getDefaultInstance(),
            request ->
                AuthChange.of(
                    Kind.GRANT_PERMISSION,
                    request.getName(),
                    WireValues.permission(request.getPerm())),
            header -> AuthRoleGrantPermissionResponse.newBuilder().setHeader(header).build()),
        method(
            "RoleRevokePermission",
            AuthRoleRevokePermissionRequest.getDefaultInstance(),
            request ->
                AuthChange.of(
                    Kind.REVOKE_PERMISSION,
                    request.getRole(),
                    new conclave.keyspace.Permission(
                        conclave.keyspace.Permission.Type.READ,
                        RequestTranslator.range(request.getKey(), request.getRangeEnd()))),
            header -> AuthRoleRevokePermissionResponse.newBuilder().setHeader(header).build()),
        unary("UserGet", AuthUserGetRequest.getDefaultInstance(), this::getUser),
        unary("UserList", AuthUserListRequest.getDefaultInstance(), this::listUsers),
        unary("RoleGet", AuthRoleGetRequest.getDefaultInstance(), this::getRole),
        unary("RoleList", AuthRoleListRequest.getDefaultInstance(), this::listRoles));
  }

  private static <Q extends Message> RpcMethod<Q> unary(
      String name, Q empty, BiConsumer<Q, ReplyStream> action) {
    return RpcMethod.unary("/etcdserverpb.Auth/" + name, empty, action);
  }

  private <Q extends Message> RpcMethod<Q> method(
      String name,
      Q empty,
      Function<Q, AuthChange> change,
      Function<ResponseHeader, Message> response) {
    return unary(
        name, empty, (request, replies) -> execute(change.apply(request), response, replies));
  }

  // --- changes

  private void execute(
      AuthChange change, Function<ResponseHeader, Message> response, ReplyStream replies) {
    replies.await(
        replies.execute(new Request.ChangeAuth(change)),
        reply -> {
          if (reply instanceof Reply.Refused refused) {
            refuse(refused.refusal(), replies);
          } else {
            replies.reply(response.apply(header(reply.revision())));
          }
        });
  }

  /** Enabling authentication again keeps the key, so that tokens stay valid. */
  private byte[] signingKey() {
    Auth auth = service.applied().auth();
    return auth.isEnabled() ? auth.secret() : Credentials.newSecret();
  }

  private static void refuse(Refusal refusal, ReplyStream replies) {
    replies.end(GrpcStatus.of(refusal));
  }

  private static void refuse(String invalid, ReplyStream replies) {
    replies.end(GrpcStatus.invalid(invalid));
  }

  private ResponseHeader header(long revision) {
    return Responses.header(service.status(), revision);
  }

  private void addUser(AuthUserAddRequest request, ReplyStream replies) {
    Function<ResponseHeader, Message> response =
        header -> AuthUserAddResponse.newBuilder().setHeader(header).build();
    if (request.getOptions().getNoPassword()) {
      execute(AuthChange.of(Kind.ADD_USER, request.getName(), ""), response, replies);
    } else {
      setPassword(
          Kind.ADD_USER,
          request.getName(),
          request.getPassword(),
          request.getHashedPassword(),
          response,
          replies);
    }
  }

  private void changePassword(AuthUserChangePasswordRequest request, ReplyStream replies) {
    setPassword(
        Kind.SET_PASSWORD,
        request.getName(),
        request.getPassword(),
        request.getHashedPassword(),
        header -> AuthUserChangePasswordResponse.newBuilder().setHeader(header).build(),
        replies);
  }

  private void setPassword(
      Kind kind,
      String user,
      String password,
      String hashedPassword,
      Function<ResponseHeader, Message> response,
      ReplyStream replies) {
    Consumer<byte[]> store =
        hash -> execute(AuthChange.withSecret(kind, user, hash), response, replies);
    if (!password.isEmpty() && !hashedPassword.isEmpty()) {
      refuse("set either password or hashedPassword, not both", replies);
    } else if (!password.isEmpty()) {
      hash(
          () ->
              Credentials.isTooShort(password)
                  ? Optional.<byte[]>empty()
                  : Optional.of(Credentials.hash(password)),
          hash -> hash.ifPresentOrElse(store, () -> replies.end(TOO_SHORT)),
          replies);
    } else if (hashedPassword.isEmpty() && user.equals("root")) {
      // A script with an unset variable must not lock out the administrator.
      refuse("the password of root must not be empty", replies);
    } else if (hashedPassword.isEmpty()) {
      // No password matches a missing hash.
      store.accept(new byte[0]);
    } else {
      storeHashed(hashedPassword, store, replies);
    }
  }

  private static void storeHashed(
      String hashedPassword, Consumer<byte[]> store, ReplyStream replies) {
    byte[] hash = Credentials.fromHashedPassword(hashedPassword);
    if (hash == null) {
      refuse(
          "hashedPassword must be a bcrypt hash in base64, with a cost of at most "
              + Credentials.MAX_BCRYPT_COST,
          replies);
    } else {
      store.accept(hash);
    }
  }

  /** Computes something with a password, outside of the event loop. */
  private <T> void hash(Supplier<T> computation, Consumer<T> next, ReplyStream replies) {
    try {
      replies.await(CompletableFuture.supplyAsync(computation, logins), next);
    } catch (RejectedExecutionException tooMany) {
      replies.end(GrpcStatus.of(Reason.TOO_MANY_REQUESTS));
    }
  }

  // --- tokens

  private void authenticate(AuthenticateRequest request, ReplyStream replies) {
    replies.await(
        service.latest(),
        (Keyspace keyspace) -> {
          Auth auth = keyspace.auth();
          if (!auth.isEnabled()) {
            refuse(Refusal.AUTH_NOT_ENABLED, replies);
            return;
          }
          byte[] known = auth.password(request.getName());
          hash(
              () -> refusalOfLogin(request.getPassword(), known),
              refusal -> {
                if (refusal.isEmpty()) {
                  replies.reply(
                      AuthenticateResponse.newBuilder()
                          .setHeader(header(keyspace.revision()))
                          .setToken(tokens.issue(auth, request.getName()))
                          .build());
                } else {
                  replies.end(refusal.get());
                }
              },
              replies);
        });
  }

  /** Neither the time nor the answer shows which users exist. */
  private static Optional<GrpcStatus> refusalOfLogin(String password, byte @Nullable [] known) {
    if (known == null || known.length == 0) {
      Credentials.matches(password, Credentials.NO_PASSWORD);
    } else if (Credentials.matches(password, known)) {
      return Optional.empty();
    }
    return Optional.of(
        Credentials.isTooShort(password) ? TOO_SHORT : GrpcStatus.of(Refusal.LOGIN_FAILED));
  }

  // --- questions

  private void status(AuthStatusRequest request, ReplyStream replies) {
    replies.await(
        service.latest(),
        (Keyspace keyspace) ->
            replies.reply(
                AuthStatusResponse.newBuilder()
                    .setHeader(header(keyspace.revision()))
                    .setEnabled(keyspace.auth().isEnabled())
                    .setAuthRevision(keyspace.auth().revision())
                    .build()));
  }

  /**
   * Answers a question about users and roles.
   *
   * @param mayAsk whether users that aren't administrators may ask
   */
  private void ask(
      ReplyStream replies, Predicate<Auth> mayAsk, BiConsumer<Auth, ResponseHeader> answer) {
    replies.await(
        service.latest(),
        (Keyspace keyspace) -> {
          Auth auth = keyspace.auth();
          if (auth.isEnabled() && !auth.isAdmin(replies.user()) && !mayAsk.test(auth)) {
            refuse(Refusal.PERMISSION_DENIED, replies);
          } else {
            answer.accept(auth, header(keyspace.revision()));
          }
        });
  }

  private void listUsers(AuthUserListRequest request, ReplyStream replies) {
    ask(
        replies,
        auth -> false,
        (auth, header) ->
            replies.reply(
                new LazyMessage(
                    AuthUserListResponse.newBuilder().setHeader(header).build(),
                    AuthUserListResponse.USERS_FIELD_NUMBER,
                    auth.users())));
  }

  private void listRoles(AuthRoleListRequest request, ReplyStream replies) {
    ask(
        replies,
        auth -> false,
        (auth, header) ->
            replies.reply(
                new LazyMessage(
                    AuthRoleListResponse.newBuilder().setHeader(header).build(),
                    AuthRoleListResponse.ROLES_FIELD_NUMBER,
                    auth.roles())));
  }

  private void getUser(AuthUserGetRequest request, ReplyStream replies) {
    ask(
        replies,
        auth -> request.getName().equals(replies.user()),
        (auth, header) -> {
          List<String> roles = auth.rolesOf(request.getName());
          if (roles == null) {
            refuse(Refusal.USER_NOT_FOUND, replies);
          } else {
            replies.reply(
                new LazyMessage(
                    AuthUserGetResponse.newBuilder().setHeader(header).build(),
                    AuthUserGetResponse.ROLES_FIELD_NUMBER,
                    roles));
          }
        });
  }

  private void getRole(AuthRoleGetRequest request, ReplyStream replies) {
    ask(
        replies,
        auth -> {
          List<String> own = auth.rolesOf(replies.user());
          return own != null && own.contains(request.getRole());
        },
        (auth, header) -> {
          List<conclave.keyspace.Permission> permissions = auth.permissionsOf(request.getRole());
          if (permissions == null) {
            refuse(Refusal.ROLE_NOT_FOUND, replies);
          } else {
            replies.reply(
                new LazyMessage(
                    AuthRoleGetResponse.newBuilder().setHeader(header).build(),
                    AuthRoleGetResponse.PERM_FIELD_NUMBER,
                    new MappedList<>(permissions, WireValues::message)));
          }
        });
  }
}
