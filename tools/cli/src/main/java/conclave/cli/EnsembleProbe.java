package conclave.cli;

import conclave.cli.common.ClientSasl;
import conclave.cli.common.CommandFailure;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.TlsOptions;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.MembershipText;
import java.nio.charset.StandardCharsets;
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
 * @param config the configuration of the ensemble, or null if the server does not send it
 */
record EnsembleProbe(boolean commits, @Nullable MembershipText config) {
  static final EnsembleProbe NOTHING = new EnsembleProbe(false, null);

  /** Opens a session with exactly this server, reads the configuration and closes the session. */
  static EnsembleProbe ask(String address, @Nullable TlsOptions tls, int timeoutMs)
      throws CommandFailure {
    ClientOptions options =
        ClientSasl.addTo(
            ClientOptions.defaults()
                .withSessionTimeoutMs(Math.max(1_000, timeoutMs))
                .withConnectTimeoutMs(timeoutMs)
                .withRequestTimeoutMs(timeoutMs)
                .withFirstConnectWithinMs(0)
                .withRenewSession(false));
    CompletableFuture<ConclaveClient> connecting =
        ConclaveClient.connect(address, tls == null ? options : options.withTls(tls));
    try {
      ConclaveClient client = connecting.get(2L * timeoutMs, TimeUnit.MILLISECONDS);
      return new EnsembleProbe(true, config(client, timeoutMs));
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

  private static @Nullable MembershipText config(ConclaveClient client, int timeoutMs)
      throws InterruptedException {
    try {
      Outcome<Node> outcome = client.getConfig().get(2L * timeoutMs, TimeUnit.MILLISECONDS);
      byte[] data = outcome.value().map(Node::data).orElse(null);
      return data == null || data.length == 0
          ? null
          : MembershipText.parse(new String(data, StandardCharsets.UTF_8));
    } catch (ExecutionException | TimeoutException | MalformedRecordException e) {
      return null;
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
