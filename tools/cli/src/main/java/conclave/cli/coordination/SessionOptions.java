package conclave.cli.coordination;

import conclave.admin.connection.Target;
import conclave.admin.subtree.SubtreeException;
import conclave.admin.subtree.TopZnodes;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.DurationOption;
import conclave.cli.common.Explain;
import conclave.cli.common.SubtreeFailure;
import conclave.cli.common.TargetOptions;
import conclave.cli.common.Timeouts;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command-line options for servers, credentials and the session. */
public final class SessionOptions {
  @Mixin TargetOptions connection = new TargetOptions();

  @Option(
      names = "--session-timeout",
      paramLabel = "DURATION",
      converter = DurationOption.Millis.class,
      order = 102,
      description = "Session timeout; a bare number means milliseconds. Default: 10s.")
  Duration sessionTimeout = Duration.ofSeconds(10);

  @Option(
      names = "--connect-within",
      paramLabel = "DURATION",
      converter = DurationOption.Seconds.class,
      order = 103,
      description =
          "Retry for this time if no server answers. Default: one attempt at each server.")
  Duration connectWithin = Duration.ZERO;

  /** Returns the servers with the timeouts, TLS settings and credentials. */
  public Target target() throws CommandFailure {
    return withTimeouts(connection.target());
  }

  /** Returns any servers with the timeouts of these options. */
  public Target withTimeouts(Target target) throws CommandFailure {
    int sessionTimeoutMs = Timeouts.positiveMs("--session-timeout", sessionTimeout);
    long withinMs = Timeouts.ms("--connect-within", connectWithin);
    return target.with(options ->
        options.withSessionTimeoutMs(sessionTimeoutMs).withFirstConnectWithinMs(withinMs));
  }

  /** Connects to the ensemble. */
  public ConclaveClient connect() throws CommandFailure {
    return TargetOptions.connect(target());
  }

  /** Creates the child of a protected root that leads to a recipe's path, as a private znode. */
  static void ensureTop(Target target, ConclaveClient client, String path) throws CommandFailure {
    try {
      TopZnodes.ensure(target, client, path, null);
    } catch (SubtreeException e) {
      throw SubtreeFailure.of(e);
    }
  }

  /** Converts the failure of a future to a message for the user. */
  public static CommandFailure explained(CompletionException e) {
    if (e.getCause() instanceof ConclaveException cause) {
      return Explain.failure(cause);
    }
    throw e;
  }
}
