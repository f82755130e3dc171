package conclave.cli.files;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Groups the subcommands for transaction logs. */
@Command(
    name = "log",
    header = "Print, verify and repair transaction logs",
    description =
        "The commands read logs of Conclave and ZooKeeper, even while a server writes "
            + "them, and never change them.",
    footer = {
      "  conclave log dump data",
      "  conclave log dump --path /config --since 2026-11-22T07:00:00Z data",
      "  conclave log verify data"
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      LogDumpCommand.class,
      LogVerifyCommand.class,
      LogRecoverCommand.class,
      LogChopCommand.class
    })
public final class LogCommand implements Callable<Integer> {
  @Spec @Nullable CommandSpec spec;

  @Override
  public Integer call() {
    if (spec == null) {
      throw new IllegalStateException("run without picocli");
    }
    throw new ParameterException(
        spec.commandLine(), "No subcommand given: use dump, verify, recover or chop.");
  }
}
