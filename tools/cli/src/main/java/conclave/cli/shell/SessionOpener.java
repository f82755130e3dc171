package conclave.cli.shell;

import conclave.cli.common.ClientSasl;
import conclave.cli.common.ClientTls;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.Credentials;
import conclave.cli.common.ExitCode;
import conclave.cli.common.Explain;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.TlsOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Opens sessions with the command-line options.
 *
 * @param renewed whether a new session replaces an expired one. False for scripts, which must not
 *     continue after their ephemeral znodes were deleted
 * @param firstConnectWithinMs how long to retry if no server answers; 0 for one attempt at each
 *     server
 * @param credentials sent in each session
 * @param clientConfiguration a properties file of ZooKeeper's client, or null
 */
record SessionOpener(
    int timeoutMs,
    boolean readOnly,
    boolean renewed,
    long firstConnectWithinMs,
    List<Credentials> credentials,
    @Nullable String clientConfiguration)
    implements Shell.Connector {

  private static final int CONNECT_TIMEOUT_MS = 5_000;

  @Override
  public ConclaveClient connect(String servers) throws CommandFailure, Console.Stopped {
    ClientOptions options =
        ClientSasl.addTo(
            ClientOptions.defaults()
                .withSessionTimeoutMs(timeoutMs)
                .withConnectTimeoutMs(CONNECT_TIMEOUT_MS)
                .withFirstConnectWithinMs(firstConnectWithinMs)
                .withAcceptReadOnly(readOnly)
                .withRenewSession(renewed));
    TlsOptions tls =
        clientConfiguration == null
            ? ClientTls.fromSystemProperties()
            : ClientTls.fromFile(clientConfiguration);
    if (tls != null) {
      options = options.withTls(tls);
    }
    CompletableFuture<ConclaveClient> connecting;
    try {
      connecting = ConclaveClient.connect(servers, options);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, Shell.sentence(String.valueOf(e.getMessage())), e);
    }
    ConclaveClient client;
    try {
      client = get(connecting);
    } catch (Console.Stopped e) {
      connecting.thenAccept(ConclaveClient::closeAsync);
      throw e;
    }
    try {
      // Wait for each response, so that refused credentials are reported as such.
      for (Credentials each : credentials) {
        get(client.addAuth(each.scheme(), each.secret()));
      }
      return client;
    } catch (CommandFailure | Console.Stopped e) {
      client.closeAsync();
      throw e;
    }
  }

  private static <T> T get(CompletableFuture<T> future) throws CommandFailure, Console.Stopped {
    try {
      return future.get();
    } catch (InterruptedException e) {
      throw Console.Stopped.byInterrupt();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ConclaveException cause) {
        throw Explain.failure(cause);
      }
      throw new IllegalStateException("a request failed with an internal error", e);
    }
  }
}
