package conclave.console.access;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.admin.connection.Target;
import conclave.admin.tenant.TenantStore;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.ConnectionLostException;
import conclave.client.SaslOptions;
import conclave.client.SessionState;
import conclave.console.access.Credentials.Account;
import conclave.console.access.Credentials.Scheme;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.console.web.Tokens;
import conclave.protocol.ClientInfo;
import conclave.protocol.Id;
import conclave.protocol.status.MemberState.Protected;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Opens sessions with a visitor's credentials. */
final class Connector {
  private static final int FIRST_CONNECT_MS = 5_000;

  private final Backend backend;
  private final ConnectionBudget budget;
  private final Supplier<String> servers;
  private final Supplier<CompletableFuture<Set<Protected>>> protections;

  Connector(
      Backend backend,
      Supplier<String> servers,
      Supplier<CompletableFuture<Set<Protected>>> protections,
      ConnectionBudget budget) {
    this.budget = budget;
    this.protections = protections;
    this.servers = servers;
    this.backend = backend;
  }

  /** Opens the client that all anonymous visitors share, which the budget never refuses. */
  CompletableFuture<GuardedClient> connectAnonymous() {
    return open(Credentials.NONE, UnaryOperator.identity());
  }

  CompletableFuture<GuardedClient> connect(
      Credentials credentials, UnaryOperator<ClientOptions> settings) {
    return budget.admit(() -> open(credentials, settings));
  }

  private CompletableFuture<GuardedClient> open(
      Credentials credentials, UnaryOperator<ClientOptions> settings) {
    return Target.of(servers.get(), settings.apply(options(credentials)))
        .connect()
        .handle((client, failure) -> {
          if (failure != null) {
            throw explain(failure);
          }
          TenantStore.stayOutsideTenants(client);
          client.onSession(event -> {
            if (event.state() == SessionState.CONNECTED) {
              TenantStore.stayOutsideTenants(client);
            }
          });
          return new GuardedClient(
              client, backend, protections, () -> identify(client, credentials));
        });
  }

  private ClientOptions options(Credentials credentials) {
    ClientOptions options =
        backend
            .own()
            .withoutCredentials()
            .options()
            .withFirstConnectWithinMs(FIRST_CONNECT_MS)
            .withRequestTimeoutMs(Limits.REQUEST_MS);
    Account digest = credentials.in(Scheme.DIGEST);
    if (digest != null) {
      options = options.withCredentials("digest", digest.joined());
    }
    Account sasl = credentials.in(Scheme.SASL);
    return sasl == null
        ? options
        : options.withSasl(new SaslOptions.Digest(sasl.user(), sasl.password()));
  }

  private static Problem explain(Throwable failure) {
    Problem problem = Problem.of(failure);
    String detail = String.valueOf(problem.getMessage());
    boolean isHttp =
        ConclaveException.causeOf(failure) instanceof ConnectionLostException lost
            && lost.hasMet(ConnectionLostException.Obstacle.HTTP_PORT);
    // A server at its limit closes or resets the connection without a reason.
    return problem.kind() == Kind.UNAVAILABLE && !isHttp
        ? Kind.UNAVAILABLE.because(
            detail
                + " If the servers have a quorum, raise their maxClientCnxns: each session"
                + " and each user of the console takes a connection.")
        : problem;
  }

  private CompletableFuture<Identities> identify(ConclaveClient client, Credentials credentials) {
    return client
        .whoAmI()
        .thenCompose(known ->
            isVisitorSuper(known, credentials)
                .thenApply(isSuper -> divide(known, credentials, isSuper)));
  }

  /**
   * The console's certificate or principal may be a super user's, too. A server lists the id {@code
   * super} for each cause, so a session without the visitor's password must have fewer.
   */
  private CompletableFuture<Boolean> isVisitorSuper(
      List<ClientInfo> known, Credentials credentials) {
    if (count(known, "super") == 0 || credentials.equals(Credentials.NONE)) {
      return completedFuture(false);
    }
    // A visitor's SASL login replaces the console's, so only a certificate can add one more.
    boolean exceedsCertificate =
        credentials.in(Scheme.SASL) != null && count(known, "super") > count(known, "x509");
    if (!backend.isAuthenticated() || exceedsCertificate) {
      return completedFuture(true);
    }
    ClientOptions own = options(Credentials.NONE);
    // With enforce.auth, a server answers only after a login, but it accepts any password.
    ClientOptions probe =
        credentials.in(Scheme.DIGEST) == null
            ? own
            : own.withCredentials(
                "digest",
                ("conclave-console:" + UUID.randomUUID()).getBytes(StandardCharsets.UTF_8));
    return Target.of(servers.get(), probe)
        .connect()
        .thenCompose(plain -> plain.whoAmI().whenComplete((ids, failure) -> plain.closeAsync()))
        .handle((ids, failure) -> failure == null && count(ids, "super") < count(known, "super"));
  }

  private static long count(List<ClientInfo> ids, String scheme) {
    return ids.stream().filter(id -> id.scheme().equals(scheme)).count();
  }

  private Identities divide(List<ClientInfo> known, Credentials credentials, boolean isSuper) {
    List<Id> visitor = new ArrayList<>();
    List<Id> console = new ArrayList<>();
    Account digest = credentials.in(Scheme.DIGEST);
    for (ClientInfo id : known) {
      if (id.scheme().equals("digest") && digest != null) {
        visitor.add(
            new Id(
                "digest",
                id.user() + ":" + Tokens.hash(backend.digestAlgorithm(), digest.joined())));
      } else {
        boolean isVisitors =
            id.scheme().equals("super")
                ? isSuper
                : id.scheme().equals("sasl") && credentials.in(Scheme.SASL) != null;
        (isVisitors ? visitor : console).add(new Id(id.scheme(), id.user()));
      }
    }
    return new Identities(List.copyOf(visitor), List.copyOf(console));
  }
}
