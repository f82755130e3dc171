package conclave.cli.failover;

import conclave.cli.common.CommandFailure;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Resumes automatic failover. */
@Command(
    name = "resume",
    header = "Resume automatic failover",
    sortOptions = false,
    usageHelpAutoWidth = true,
    synopsisHeading = "%n@|bold Usage:|@ ",
    descriptionHeading = "%n",
    parameterListHeading = "%n@|bold Arguments:|@%n",
    optionListHeading = "%n@|bold Options:|@%n",
    footerHeading = "%n",
    description = {
      "Resumes automatic failover after \"conclave failover pause\". If the active service isn't"
          + " healthy, another node takes over."
    },
    footer = {
      "@|bold Exit status:|@",
      "  0  Automatic failover is resumed, and all controllers have confirmed it.",
      "  1  A controller has not confirmed it, or the ensemble can't be reached.",
      "  2  Wrong arguments, or a configuration that can't be used."
    })
final class FailoverResumeCommand implements Callable<Integer> {
  @Mixin ConfigurationArgument configuration = new ConfigurationArgument();

  @Override
  public Integer call() throws CommandFailure {
    return FailoverPauseCommand.change(
        configuration,
        "Automatic failover is resumed.",
        (pause, out) -> pause.resume(out::println));
  }
}
