package conclave.cli.key;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyException;
import conclave.admin.subtree.SubtreeException;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.DurationOption;
import conclave.cli.common.ExitCode;
import conclave.cli.common.KeyFailure;
import conclave.cli.common.SubtreeFailure;
import conclave.cli.common.TargetOptions;
import conclave.cli.common.Timeouts;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options, the client and the failures that all subcommands of {@code key} share. */
abstract class KeySubcommand implements Callable<Integer> {
  @Option(names = "--json", order = 90, description = "Print JSON, one object on each line.")
  boolean json;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = DurationOption.Millis.class,
      order = 91,
      description = "Longest wait for each answer, such as 5s. Default: 30s.")
  @Nullable Duration timeout;

  @Mixin TargetOptions target = new TargetOptions();

  abstract void run(KeyClient client, KeyOutput out) throws CommandFailure;

  @Override
  public final Integer call() throws CommandFailure {
    KeyOutput out = new KeyOutput();
    try {
      run(KeyClient.of(limited(target.target())), out);
    } catch (KeyException e) {
      throw e.kind() == KeyException.Kind.UNAVAILABLE && e.text().contains("Connection refused")
          ? KeyFailure.of(
              e,
              "Start a server with \"conclave server\", or choose another with --server host:port.")
          : KeyFailure.of(e);
    } catch (SubtreeException ofTemporaryFile) {
      throw SubtreeFailure.of(ofTemporaryFile);
    } finally {
      out.flush();
    }
    return out.isOpen() ? ExitCode.DONE : ExitCode.REFUSED;
  }

  private Target limited(Target servers) throws CommandFailure {
    if (timeout == null) {
      return servers;
    }
    int timeoutMs = Timeouts.positiveMs("--timeout", timeout);
    return servers.with(options ->
        options
            .withRequestTimeoutMs(timeoutMs)
            .withConnectTimeoutMs(Math.min(timeoutMs, options.connectTimeoutMs())));
  }

  static void requireNotNegative(String option, long value) throws CommandFailure {
    if (value < 0) {
      throw new CommandFailure(ExitCode.USAGE, option + " must not be negative.");
    }
  }
}
