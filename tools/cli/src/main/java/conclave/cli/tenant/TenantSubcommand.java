package conclave.cli.tenant;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyException;
import conclave.admin.subtree.DirectSession;
import conclave.admin.subtree.TreeSession;
import conclave.cli.activity.MemberOptions;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.KeyFailure;
import conclave.cli.common.StandardOutput;
import conclave.cli.common.SubtreeFailure;
import conclave.cli.common.TargetOptions;
import conclave.cli.common.VisibleText;
import conclave.client.ConclaveClient;
import conclave.keyspace.Refusal;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;

/** The options, the session and the failures that all subcommands of {@code tenant} share. */
abstract class TenantSubcommand implements Callable<Integer> {
  @Mixin MemberOptions members = new MemberOptions();

  /** Checks the arguments, before a connection is made. */
  void prepare() throws CommandFailure {}

  abstract void run(TreeSession session, PrintStream out) throws CommandFailure;

  @Override
  public final Integer call() throws CommandFailure {
    PrintStream out = StandardOutput.open(true);
    try {
      prepare();
      Target target = members.checkedTarget();
      try (ConclaveClient client = TargetOptions.connect(target)) {
        run(DirectSession.of(target, client.outsideChroot(), DirectSession.Meter.NONE), out);
      }
      return ExitCode.DONE;
    } catch (KeyException e) {
      boolean needsRoot =
          Stream.of(Refusal.LOGIN_FAILED, Refusal.EMPTY_USER, Refusal.PERMISSION_DENIED)
              .anyMatch(e::is);
      throw KeyFailure.of(
          e,
          needsRoot
              ? "The tenants' roles need etcd's user root: add digest:root:PASSWORD as the last line of --auth-file."
              : "A tenant with prefixes and an etcd: login needs a role at etcd's port.");
    } catch (RuntimeException e) {
      throw SubtreeFailure.of(e);
    } finally {
      out.flush();
    }
  }

  static void warn(String sentence) {
    System.err.println(VisibleText.of("Warning: " + sentence));
  }
}
