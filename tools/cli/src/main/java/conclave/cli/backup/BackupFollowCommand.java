package conclave.cli.backup;

import conclave.backup.capture.ContinuousBackup;
import conclave.backup.capture.FollowOptions;
import conclave.backup.capture.MetricsPort;
import conclave.backup.capture.Source;
import conclave.backup.repository.Repository;
import conclave.backup.store.Retries;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.DurationOption;
import conclave.cli.common.ExitCode;
import conclave.cli.common.SizeOption;
import conclave.server.host.Signals;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "follow",
    header = "Store a full backup, and then every committed transaction",
    description =
        "Runs until it is stopped, and continues after elections, restarts and outages of the store. "
            + "It takes new full backups as needed.",
    footer = {
      "  conclave backup follow zk1:2181,zk2:2181 /backup/zk --keep 7d",
      "  conclave backup follow zk1:2181 s3://backups/zk --key-file backup.key"
    })
final class BackupFollowCommand implements Callable<Integer> {
  @Mixin CaptureOptions capture = new CaptureOptions();

  @Option(
      names = "--keep",
      paramLabel = "DURATION",
      description = "How long each point in time stays restorable, such as 7d. Default: for ever.")
  @Nullable String keep;

  @Option(
      names = "--interval",
      paramLabel = "DURATION",
      converter = DurationOption.class,
      description = "Time between uploads. Default: 1s, for S3 and Azure 5s.")
  @Nullable Duration interval;

  @Option(
      names = "--spool-limit",
      paramLabel = "SIZE",
      converter = SizeOption.MiB.class,
      description =
          "Pause while more than this waits for its upload. A bare number is MiB. Default: 1GiB.")
  long spoolBytes = 1L << 30;

  @Option(
      names = "--metrics",
      paramLabel = "[HOST:]PORT",
      description = "Serve /metrics for Prometheus; without a host, on all addresses.")
  @Nullable String metrics;

  @Override
  public Integer call() throws CommandFailure {
    return BackupCommand.explained(this::follow);
  }

  private int follow() throws CommandFailure, IOException {
    FollowOptions options = options();
    try (Repository repository = capture.repository(Retries.BRIEF);
        Source source = capture.awaitedSource()) {
      ContinuousBackup backup = new ContinuousBackup(source, repository, options);
      try (MetricsPort unused =
          metrics == null ? null : new MetricsPort(address(metrics), backup)) {
        Signals.handle("TERM", signal -> backup.stop());
        Signals.handle("INT", signal -> backup.stop());
        backup.run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return ExitCode.DONE;
  }

  private FollowOptions options() throws CommandFailure {
    if (spoolBytes < 1) {
      throw new CommandFailure(ExitCode.USAGE, "--spool-limit must be positive.");
    }
    Duration pause =
        Objects.requireNonNullElse(
            interval, Duration.ofSeconds(RepositoryOptions.isRemote(capture.location()) ? 5 : 1));
    return new FollowOptions(
        BackupCommand.positive("--interval", pause),
        keep == null ? null : BackupCommand.retention(keep),
        capture.spool,
        spoolBytes,
        capture.acceptsForeign);
  }

  private static InetSocketAddress address(String text) throws CommandFailure {
    int colon = text.lastIndexOf(':');
    try {
      int port = Integer.parseInt(text.substring(colon + 1));
      return colon <= 0
          ? new InetSocketAddress(port)
          : new InetSocketAddress(text.substring(0, colon), port);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "--metrics needs a port or HOST:PORT, not \"" + text + "\".", e);
    }
  }
}
