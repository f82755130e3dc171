package conclave.cli.key;

import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyException;
import conclave.admin.subtree.SubtreeException;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.KeyFailure;
import conclave.cli.common.SubtreeFailure;
import conclave.cli.common.TargetOptions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options, the client and the failures that all subcommands of {@code key} share. */
abstract class KeySubcommand implements Callable<Integer> {
  @Option(names = "--json", order = 90, description = "Print JSON, one object on each line.")
  boolean json;

  @Mixin TargetOptions target = new TargetOptions();

  abstract void run(KeyClient client, KeyOutput out) throws CommandFailure;

  @Override
  public final Integer call() throws CommandFailure {
    KeyOutput out = new KeyOutput();
    try {
      run(KeyClient.of(target.target()), out);
    } catch (KeyException e) {
      throw KeyFailure.of(e);
    } catch (SubtreeException ofTemporaryFile) {
      throw SubtreeFailure.of(ofTemporaryFile);
    } finally {
      out.flush();
    }
    return out.isOpen() ? ExitCode.DONE : ExitCode.REFUSED;
  }

  static void requireNotNegative(String option, long value) throws CommandFailure {
    if (value < 0) {
      throw new CommandFailure(ExitCode.USAGE, option + " must not be negative.");
    }
  }
}
