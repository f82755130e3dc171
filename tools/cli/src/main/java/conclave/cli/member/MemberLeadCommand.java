package conclave.cli.member;

import conclave.admin.MembersAtEtcdPort;
import conclave.admin.keys.KeyException;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.KeyFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Makes a voter the leader. */
@Command(
    name = "lead",
    header = "Make a voter the leader",
    description =
        "The leader commits what is in flight and hands over; clients stay connected. Needs permission to write /zookeeper/config, but not reconfigEnabled. At etcd's port, it needs the role root if users are enabled.",
    footer = "  conclave member lead --auth-file super.txt 2")
final class MemberLeadCommand implements Callable<Integer> {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @Mixin MemberSession session = new MemberSession();

  @Parameters(paramLabel = "ID", description = "The N of its server.N line.")
  long id;

  @Override
  public Integer call() throws CommandFailure, InterruptedException {
    Optional<MembersAtEtcdPort> etcd = session.atEtcdPort();
    if (etcd.isEmpty()) {
      return session.run(ensemble -> report(ensemble.lead(id, LIMIT)));
    }
    try {
      report(etcd.get().lead(id, LIMIT));
      return ExitCode.DONE;
    } catch (KeyException e) {
      throw KeyFailure.of(e);
    }
  }

  private void report(Optional<String> failure) throws CommandFailure {
    if (failure.isPresent()) {
      throw new CommandFailure(ExitCode.REFUSED, failure.get() + ".");
    }
    System.out.println("Server " + id + " is the leader.");
  }
}
