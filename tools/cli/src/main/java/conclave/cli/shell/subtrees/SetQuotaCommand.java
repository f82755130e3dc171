package conclave.cli.shell.subtrees;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.text.Quota;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.PathText;
import conclave.cli.common.SizeOption;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(customSynopsis = "-n|-b|-N|-B val path", header = "Limit the znodes or bytes of a subtree")
public final class SetQuotaCommand implements ShellCommand {
  private static final String NEGATIVE = "the bytes quota must be greater than or equal to zero";

  @Option(
      names = "-n",
      paramLabel = "N",
      description = "Soft limit on znodes: log a warning above it.")
  @Nullable Long count;

  @Option(
      names = "-b",
      paramLabel = "SIZE",
      converter = SizeOption.class,
      description = "Soft limit on bytes, such as 500 or 10MiB: log a warning above it.")
  @Nullable Long bytes;

  @Option(
      names = "-N",
      paramLabel = "N",
      description = "Hard limit on znodes: refuse writes above it.")
  @Nullable Long hardCount;

  @Option(
      names = "-B",
      paramLabel = "SIZE",
      converter = SizeOption.class,
      description = "Hard limit on bytes, such as 500 or 10MiB: refuse writes above it.")
  @Nullable Long hardBytes;

  @Parameters(paramLabel = "PATH", converter = PathText.class, description = "The znode.")
  String path = "";

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    if (path.startsWith(Paths.QUOTA)) {
      throw new CommandFailure(
          ExitCode.REFUSED, "cannot set a quota under the path: " + Paths.QUOTA + ".");
    }
    if (count == null && bytes == null && hardCount == null && hardBytes == null) {
      throw shell.wrong("no limit given");
    }
    Quota quota =
        new Quota(
            limit(shell, count, 1, "the num quota must be greater than zero"),
            limit(shell, bytes, 0, NEGATIVE),
            limit(shell, hardCount, 1, "the num quota must be greater than zero"),
            limit(shell, hardBytes, 0, NEGATIVE));
    if (shell.await(shell.client().exists(path)).isEmpty()) {
      throw new CommandFailure(ExitCode.REFUSED, path + " does not exist.");
    }
    checkNoneBelow(shell, path);
    checkNoneAbove(shell, path);
    set(shell, path, quota);
  }

  private static long limit(Shell shell, @Nullable Long value, long least, String refusal)
      throws CommandFailure {
    if (value != null && value < least) {
      throw shell.wrong(refusal);
    }
    return value == null ? -1 : value;
  }

  /** Refuses nested quotas, because servers apply only one quota between a znode and the root. */
  private static void checkNoneBelow(Shell shell, String path)
      throws CommandFailure, Console.Stopped {
    String place = Quota.place(path);
    if (shell.await(shell.client().exists(place)).isEmpty()) {
      return;
    }
    Trees.walk(
        shell,
        place,
        (each, stat, children, depth) -> {
          if (depth > 1 && Quota.isLimits(Paths.name(each))) {
            throw new CommandFailure(
                ExitCode.REFUSED,
                path + " has a child " + Quota.pathOf(Paths.parent(each)) + " which has a quota.");
          }
        });
  }

  private static void checkNoneAbove(Shell shell, String path)
      throws CommandFailure, Console.Stopped {
    for (String above = path; !above.equals(Paths.ROOT); ) {
      above = Paths.parent(above);
      Outcome<Children> there = shell.await(shell.client().getChildren(Quota.place(above)));
      if (there.value().map(Children::names).orElse(java.util.List.of()).stream()
          .anyMatch(Quota::isLimits)) {
        throw new CommandFailure(
            ExitCode.REFUSED, path + " has a parent " + above + " which has a quota.");
      }
    }
  }

  private static void set(Shell shell, String path, Quota quota)
      throws CommandFailure, Console.Stopped {
    String limits = Quota.limitsOf(path);
    Outcome<Node> before = shell.await(shell.client().getData(limits));
    if (before.was(Refusal.NO_NODE)) {
      shell.await(shell.client().ensurePath(Quota.place(path)));
      shell.ask(
          client -> client.create(limits, quota.markedFor(quota).toBytes(), CreateMode.PERSISTENT));
      shell.ask(client ->
          client.create(
              Quota.statisticsOf(path),
              Quota.NO_STATISTICS.getBytes(UTF_8),
              CreateMode.PERSISTENT));
      warn(shell, path, quota);
      return;
    }
    Quota after =
        Quota.parse(shell.ask(client -> client.getData(limits)).data())
            .with(quota)
            .markedFor(quota);
    warn(shell, path, after);
    shell.ask(client -> client.setData(limits, after.toBytes(), ConclaveClient.ANY_VERSION));
  }

  private static void warn(Shell shell, String path, Quota quota)
      throws CommandFailure, Console.Stopped {
    Quota now = Quota.parse(shell.ask(client -> client.getData(Quota.statisticsOf(path))).data());
    if (isOver(quota.count(), now.count()) || isOver(quota.countHardLimit(), now.count())) {
      shell.print(
          "[Warning]: the count quota you create is less than the existing count:" + now.count());
    }
    if (isOver(quota.bytes(), now.bytes()) || isOver(quota.byteHardLimit(), now.bytes())) {
      shell.print(
          "[Warning]: the bytes quota you create is less than the existing bytes:" + now.bytes());
    }
  }

  private static boolean isOver(long limit, long now) {
    return limit > -1 && limit < now;
  }
}
