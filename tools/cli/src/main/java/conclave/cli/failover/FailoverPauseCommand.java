package conclave.cli.failover;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.StandardOutput;
import conclave.failover.ControlException;
import conclave.failover.FailoverPause;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Pauses automatic failover. */
@Command(
    name = "pause",
    header = "Pause automatic failover for maintenance",
    sortOptions = false,
    usageHelpAutoWidth = true,
    synopsisHeading = "%n@|bold Usage:|@ ",
    descriptionHeading = "%n",
    parameterListHeading = "%n@|bold Arguments:|@%n",
    optionListHeading = "%n@|bold Options:|@%n",
    footerHeading = "%n",
    description = {
      "Pauses automatic failover for maintenance, until \"conclave failover resume\". The active"
          + " service stays active when its controller or the ensemble stops. When the service itself"
          + " restarts, it becomes active again. Another node takes over only with \"conclave failover"
          + " --to\". The pause is stored in the ensemble, so it survives restarts."
    },
    footer = {
      "@|bold Exit status:|@",
      "  0  Failover is paused, and all controllers have confirmed it.",
      "  1  A controller has not confirmed it, or the ensemble can't be reached.",
      "  2  Wrong arguments, or a configuration that can't be used.",
      "",
      "@|bold Example:|@",
      "  conclave failover pause --reason \"kernel upgrade\" failover.yaml"
    })
final class FailoverPauseCommand implements Callable<Integer> {
  @Mixin ConfigurationArgument configuration = new ConfigurationArgument();

  @Option(
      names = {"--reason"},
      paramLabel = "TEXT",
      description = "Shown by \"conclave failover status\".")
  String reason = "";

  @Override
  public Integer call() throws CommandFailure {
    return change(
        configuration,
        "Automatic failover is paused.",
        (pause, out) ->
            pause.pause(
                "since "
                    + Instant.now().truncatedTo(ChronoUnit.SECONDS)
                    + " by "
                    + operator()
                    + (reason.isBlank() ? "" : ": " + reason.strip()),
                out::println));
  }

  interface Change {
    boolean make(FailoverPause pause, PrintStream out)
        throws ControlException, InterruptedException;
  }

  static int change(ConfigurationArgument configuration, String done, Change change)
      throws CommandFailure {
    PrintStream out = StandardOutput.open(true);
    try {
      boolean confirmed =
          change.make(new FailoverPause(FailoverCommand.withPrivateTop(configuration.load())), out);
      out.println(done);
      return confirmed ? ExitCode.DONE : ExitCode.REFUSED;
    } catch (ControlException e) {
      throw new CommandFailure(ExitCode.REFUSED, String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.REFUSED;
    }
  }

  private static String operator() {
    String user = System.getProperty("user.name", "an unnamed user");
    try {
      return user + "@" + InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return user;
    }
  }
}
