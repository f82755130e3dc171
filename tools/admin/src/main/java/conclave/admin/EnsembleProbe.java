package conclave.admin;

import conclave.admin.connection.Target;
import conclave.admin.member.QueriedServer;
import conclave.admin.member.StateQuery;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.RefusedException;
import conclave.protocol.ErrorCode;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.MembershipText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Information about an ensemble that a session with one of its servers provides.
 *
 * @param commits whether the session was opened, which requires a quorum (by number, groups,
 *     weights or an oracle)
 * @param serverId the lowest byte of the server's id, from the session's id; -1 without a session
 * @param config the configuration of the ensemble, or null if the server does not send it
 * @param needsLogin whether the server has closed the session for lack of authentication
 * @param sessionId the session that has read the configuration, or 0
 */
public record EnsembleProbe(
    boolean commits,
    long serverId,
    @Nullable MembershipText config,
    boolean needsLogin,
    long sessionId) {
  static final EnsembleProbe NOTHING = new EnsembleProbe(false, -1, null);

  public EnsembleProbe(boolean commits, long serverId, @Nullable MembershipText config) {
    this(commits, serverId, config, false, 0);
  }

  /** Probes the leader of the latest epoch, or else any server that follows one. Blocks. */
  static EnsembleProbe ofAny(List<QueriedServer> servers, StateQuery query) {
    return Optional.ofNullable(EnsembleReport.leader(servers))
        .or(() -> servers.stream().filter(server -> server.role().followsLeader()).findFirst())
        .map(server -> of(server, query))
        .orElse(NOTHING);
  }

  /** Probes a server that serves. Its port for etcd has no sessions, but has named the members. */
  static EnsembleProbe of(QueriedServer server, StateQuery query) {
    return server.state().isFromEtcdPort()
        ? new EnsembleProbe(
            true, Objects.requireNonNullElse(server.id(), -1L) & 0xff, server.state().members())
        : ask(server.address(), query.target().options(), query.timeoutMs());
  }

  /** Opens a session with exactly this server, reads the configuration and closes the session. */
  private static EnsembleProbe ask(String address, ClientOptions options, int timeoutMs) {
    CompletableFuture<ConclaveClient> connecting =
        Target.of(
                address,
                options
                    .withSessionTimeoutMs(Math.max(1_000, timeoutMs))
                    .withConnectTimeoutMs(timeoutMs)
                    .withRequestTimeoutMs(timeoutMs)
                    .withFirstConnectWithinMs(0)
                    .withAcceptReadOnly(false)
                    .withRenewSession(false))
            .connect();
    try {
      ConclaveClient client = connecting.get(2L * timeoutMs, TimeUnit.MILLISECONDS);
      return read(client, timeoutMs);
    } catch (ExecutionException | TimeoutException e) {
      return NOTHING;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return NOTHING;
    } finally {
      connecting
          .thenCompose(ConclaveClient::closeAsync)
          .exceptionally(failure -> null)
          .completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS)
          .join();
    }
  }

  private static EnsembleProbe read(ConclaveClient client, int timeoutMs)
      throws InterruptedException {
    long serverId = client.sessionId() >>> 56;
    try {
      // A local session alone doesn't show that the server has caught up.
      client.sync("/").get(2L * timeoutMs, TimeUnit.MILLISECONDS);
      Outcome<Node> outcome = client.getConfig().get(2L * timeoutMs, TimeUnit.MILLISECONDS);
      byte[] data = outcome.value().map(Node::data).orElse(null);
      return new EnsembleProbe(
          true,
          serverId,
          data == null || data.length == 0
              ? null
              : MembershipText.parse(new String(data, StandardCharsets.UTF_8)),
          false,
          client.sessionId());
    } catch (ExecutionException | TimeoutException | MalformedRecordException e) {
      boolean needsLogin =
          e.getCause() instanceof RefusedException refused
              && refused.error() == ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH;
      return new EnsembleProbe(true, serverId, null, needsLogin, 0);
    }
  }

  /** The number of voters; -1 if it is unknown. */
  long voters() {
    return config == null
        ? -1
        : config.members().values().stream().filter(member -> !member.observer()).count();
  }

  /** Whether a quorum is defined by groups and weights instead of the number of voters. */
  boolean isHierarchical() {
    return config != null && config.isHierarchical();
  }
}
