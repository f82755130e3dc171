package conclave.console.coordination;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.admin.subtree.TopZnodes;
import conclave.client.ConclaveException;
import conclave.client.SessionEndedException;
import conclave.console.access.GuardedClient;
import conclave.console.access.HttpSession;
import conclave.console.access.Visitors;
import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.console.web.Fields;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.console.web.SharedHeap;
import conclave.console.znodes.ZnodeJson;
import conclave.http.Page;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import conclave.recipes.Held;
import conclave.recipes.ServiceInstance;
import conclave.report.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lets sessions take locks, stand for election and register services, with the recipes. */
public final class ClaimApi {
  private static final int MOST_BODY_BYTES = 16 << 10;

  private final Visitors visitors;
  private final Map<HttpSession, Claims> bySession = new ConcurrentHashMap<>();

  private final CallMemory memory;

  public ClaimApi(Visitors visitors, SharedHeap heap) {
    this.memory = new CallMemory(heap);
    this.visitors = visitors;
  }

  public void addTo(Router router) {
    router.async("acquireLock", this::lock);
    router.async("campaign", this::campaign);
    router.async("registerService", this::register);
    router.async("releaseLock", call -> release(call, Claims::unlock));
    router.async("resign", call -> release(call, Claims::resign));
    router.async("withdrawService", call -> release(call, Claims::withdraw));
  }

  /** Returns what the session has lost, after asking the server. */
  CompletableFuture<Claims.Losses> losses(HttpSession session) {
    return change(session, claims -> claims.verify(path -> true))
        .thenCompose(verified -> change(session, claims -> completedFuture(claims.losses())));
  }

  private CompletableFuture<Page> lock(Call call) {
    HttpSession session = visitors.session(call);
    Claims.LockMode mode = call.query().choice("mode", Claims.LockMode.EXCLUSIVE);
    Duration wait = Duration.ofMillis(call.query().number("waitMs", 0, 0, Limits.WAIT_MS));
    CompletableFuture<Void> disconnection = call.disconnection();
    return requireEntry(call, session, call.path())
        .thenCompose(permitted -> change(session, claims -> claims.verify(call.path()::equals)))
        .thenCompose(verified ->
            change(
                session,
                claims -> until(disconnection, claims.lock(call.path(), mode, call.body(), wait))))
        .thenApply(held ->
            granted(
                call,
                session,
                held.orElseThrow(() ->
                    Kind.LOCKED.because(
                        "Another session holds " + call.path() + ". To wait, set waitMs."))));
  }

  private record Grant(String fencingToken, long certainForMs) {}

  private static Page granted(Call call, HttpSession session, Held held) {
    return call.prefers("text/plain")
        ? Page.plain(200, held.token() + "\n")
        : Replies.ok(new Grant(Long.toString(held.token()), session.certainForMs()));
  }

  private record Candidacy(boolean isLeader, @Nullable String fencingToken, long certainForMs) {}

  private CompletableFuture<Page> campaign(Call call) {
    HttpSession session = visitors.session(call);
    String name = call.text();
    long waitMs = call.query().number("waitMs", 1_000, 0, Limits.WAIT_MS);
    CompletableFuture<Void> disconnection = call.disconnection();
    return requireEntry(call, session, call.path())
        .thenCompose(permitted -> change(session, claims -> claims.verify(call.path()::equals)))
        .thenCompose(verified ->
            change(
                session,
                claims ->
                    until(disconnection, claims.campaign(call.path(), name))
                        .completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS)))
        .thenApply(term ->
            Replies.ok(
                new Candidacy(
                    term != null,
                    term == null ? null : Long.toString(term.token()),
                    session.certainForMs())));
  }

  private CompletableFuture<Page> register(Call call) {
    HttpSession session = visitors.session(call);
    String path = call.path();
    ServiceInstance instance =
        instance(path, call.json().only("address", "port", "weight", "metadata"));
    long dataBytes = call.body().length + Json.bytesOfValues(call.text());
    List<Acl> given = ZnodeJson.aclInQuery(call);
    return requireEntry(call, session, Paths.parent(path))
        .thenCompose(permitted -> Problem.tolerating(session.client().stat(path), Kind.NO_NODE))
        .thenCompose(existing -> {
          if (existing.filter(stat -> stat.ephemeralOwner() != session.id()).isPresent()) {
            throw Problem.of(ErrorCode.NODE_EXISTS, path);
          }
          return given.isEmpty()
              ? session.client().inheritedAcl(path)
              : session.client().identities().thenApply(ids -> ids.expand(given, path));
        })
        .thenCompose(acl ->
            change(
                session,
                claims ->
                    claims
                        .register(path, instance, dataBytes + 100L * acl.size(), acl)
                        .orTimeout(Limits.REQUEST_MS, TimeUnit.MILLISECONDS)))
        .thenApply(registered -> Replies.NO_CONTENT);
  }

  private static ServiceInstance instance(String path, Fields body) {
    String service = Paths.name(Paths.parent(path));
    Fields metadata = body.object("metadata");
    if (service.isEmpty() || metadata.has("weight") || metadata.has("@class")) {
      throw Kind.BAD_REQUEST.because(
          "The path must end with SERVICE/ID, and metadata must not have weight or @class.");
    }
    return ServiceInstance.of(
            service, body.text("address"), (int) body.number("port", 0, 0, 65_535))
        .withId(Paths.name(path))
        .withWeight((int) body.number("weight", 1, 0, 999_999_999))
        .withMetadata(
            metadata.names().stream().collect(Collectors.toMap(name -> name, metadata::text)));
  }

  private CompletableFuture<Page> release(
      Call call, BiFunction<Claims, String, CompletableFuture<Void>> release) {
    String path = call.path();
    return change(visitors.session(call), claims -> release.apply(claims, path))
        .thenApply(released -> Replies.NO_CONTENT);
  }

  /**
   * Checks all permissions that a recipe uses in its container, or to create that. Then creates a
   * private top znode.
   */
  private static CompletableFuture<?> requireEntry(
      Call call, HttpSession session, String container) {
    if (call.body().length > MOST_BODY_BYTES) {
      throw Kind.TOO_LARGE.because("This body may have " + MOST_BODY_BYTES + " bytes.");
    }
    GuardedClient client = session.client();
    String top = TopZnodes.topOf(container);
    return client
        .sync()
        .thenCompose(
            synced -> requireEntry(client, container, List.of(Acl.READ, Acl.CREATE, Acl.DELETE)))
        .thenCompose(permitted -> client.exists(top))
        .thenCompose(exists -> exists ? completedFuture(Acl.OPEN) : client.topAcl())
        .thenCompose(acl ->
            // The recipe would create it with the open ACL.
            acl.equals(Acl.OPEN)
                ? completedFuture(null)
                : client.unguarded().create(top, null, CreateMode.PERSISTENT, acl));
  }

  private static CompletableFuture<Boolean> requireEntry(
      GuardedClient client, String path, List<Integer> permissions) {
    return Problem.tolerating(client.requireAhead(path, permissions), Kind.NO_NODE)
        .thenCompose(found ->
            found.isPresent()
                ? completedFuture(true)
                : client
                    .nearestExisting(Paths.parent(path))
                    .thenCompose(above -> requireEntry(client, above, List.of(Acl.CREATE))));
  }

  private <T> CompletableFuture<T> change(
      HttpSession session, Function<Claims, CompletableFuture<T>> step) {
    return CompletableFuture.supplyAsync(
            () -> step.apply(claims(session)), session.client().unguarded().executor())
        .thenCompose(result -> result)
        .exceptionally(failure -> {
          Throwable cause = ConclaveException.causeOf(failure);
          if (cause instanceof SessionEndedException) {
            throw Kind.SESSION_ENDED.because("Its locks are lost.");
          }
          throw cause instanceof TimeoutException
              ? Problem.unknownOutcome(cause)
              : Problem.ofWrite(cause);
        });
  }

  private Claims claims(HttpSession session) {
    Claims claims = bySession.get(session);
    if (claims == null) {
      CallMemory ofSession = memory.part();
      claims = new Claims(session.client().unguarded(), ofSession);
      bySession.put(session, claims);
      session
          .client()
          .unguarded()
          .onEnd(ended -> {
            bySession.remove(session);
            ofSession.close();
          });
    }
    return claims;
  }

  private static <T> CompletableFuture<T> until(
      CompletableFuture<Void> disconnection, CompletableFuture<T> waiting) {
    disconnection.thenRun(() -> waiting.cancel(false));
    return waiting;
  }
}
