package conclave.console.keys;

import conclave.console.access.Credentials;
import conclave.console.access.Credentials.Account;
import conclave.console.access.Visitors;
import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.console.web.Fields;
import conclave.console.web.JsonEndpoint;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Calls etcd's port as the visitor, so that the server checks etcd's permissions. Blocks. */
public final class Gateway {
  /** Without any token, the server would take the user from the console's certificate. */
  private static final String INVALID_TOKEN = "anonymous";

  private final @Nullable JsonEndpoint endpoint;
  private final Visitors visitors;

  /** A login takes the server some 50 ms. */
  private final Map<Account, String> tokens = new ConcurrentHashMap<>();

  public Gateway(@Nullable JsonEndpoint endpoint, Visitors visitors) {
    this.endpoint = endpoint;
    this.visitors = visitors;
  }

  public Keys keys(Call call) {
    requireEndpoint();
    return new Keys(this, visitors.credentials(call).in(Credentials.Scheme.ETCD), call.memory());
  }

  /** Whether the visitor has the role root, or needs none. */
  public boolean isRoot(Call call) {
    try {
      if (endpoint != null) {
        keys(call).read("auth/user/list", Map.of());
      }
      return true;
    } catch (Problem problem) {
      if (problem.kind() != Kind.FORBIDDEN && problem.kind() != Kind.UNAUTHENTICATED) {
        throw problem;
      }
      return false;
    }
  }

  /** Logs in, or fails. */
  public String token(Account account) {
    JsonEndpoint.Answer answer =
        send(
            "auth/authenticate",
            INVALID_TOKEN,
            Map.of("name", account.user(), "password", account.password()),
            false,
            CallMemory.unlimited());
    if (answer.status() == 400) {
      throw Kind.UNAUTHENTICATED.because(message(answer));
    }
    String token = result(answer, false).text("token");
    if (tokens.size() >= Limits.LOGINS) {
      tokens.clear();
    }
    tokens.put(account, token);
    return token;
  }

  Fields call(
      @Nullable Account account,
      String method,
      Object request,
      boolean isWrite,
      CallMemory memory) {
    JsonEndpoint.Answer answer =
        send(
            method,
            account == null ? INVALID_TOKEN : tokens.getOrDefault(account, INVALID_TOKEN),
            request,
            isWrite,
            memory);
    return result(
        answer.status() == 401 && account != null
            ? send(method, token(account), request, isWrite, memory)
            : answer,
        isWrite);
  }

  private JsonEndpoint requireEndpoint() {
    if (endpoint == null) {
      throw Kind.NOT_CONFIGURED.because(
          "The console knows no port for etcd. Set etcdClientPort, or start it with --etcd.");
    }
    return endpoint;
  }

  private JsonEndpoint.Answer send(
      String method, String token, Object request, boolean isWrite, CallMemory memory) {
    try {
      return requireEndpoint().post("/v3/" + method, token, request, memory);
    } catch (IOException e) {
      throw isWrite && !(e instanceof ConnectException)
          ? Problem.unknownOutcome(e)
          : Kind.UNAVAILABLE.because("The port for etcd did not answer: " + e.getMessage() + ".");
    }
  }

  private static Fields result(JsonEndpoint.Answer answer, boolean isWrite) {
    return switch (answer.status()) {
      case 200 -> answer.json();
      case 401 ->
          throw Kind.UNAUTHENTICATED.because("etcd's users are enabled. Log in as one of them.");
      case 403 ->
          throw Kind.FORBIDDEN.because(
              "Your roles in etcd don't cover all these keys. Go to a prefix that they cover.");
      case 429 -> throw Kind.LIMIT.because(message(answer));
      case 412 -> throw Kind.CONFLICT.because(message(answer));
      case 400, 404, 413 -> throw Kind.BAD_REQUEST.because(message(answer));
      default -> throw (isWrite ? Kind.OUTCOME_UNKNOWN : Kind.UNAVAILABLE).because(message(answer));
    };
  }

  private static String message(JsonEndpoint.Answer answer) {
    return answer.json().text("message", "HTTP status " + answer.status()) + ".";
  }
}
