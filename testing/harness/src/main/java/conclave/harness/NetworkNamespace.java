package conclave.harness;

import java.io.IOException;
import java.time.Duration;

/**
 * A network namespace without a link to this machine. It needs root, and ends with the test's JVM
 * at the latest.
 */
public final class NetworkNamespace implements AutoCloseable {
  private final ChildProcess holder =
      Command.of("unshare", "--net", "sh", "-c", "echo ready && exec cat")
          .start(Directories.temporary().resolve("namespace.log"));

  public NetworkNamespace() throws IOException, InterruptedException {
    // Until then, the process is still in the machine's namespace.
    if (!"ready".equals(holder.readLine(Duration.ofMinutes(1)))) {
      throw new IOException("no network namespace: " + holder.log());
    }
    ip("link set lo up");
  }

  public long pid() {
    return holder.pid();
  }

  public String path() {
    return "/proc/" + pid() + "/ns/net";
  }

  /** Returns a command that runs in this namespace. */
  public Command command(Object... words) {
    return Command.of("nsenter", "--net=" + path(), words);
  }

  /** Runs the program {@code ip} with each of these arguments. */
  public void ip(String... commands) {
    for (String each : commands) {
      command("ip", each.split(" ")).run().orFail();
    }
  }

  @Override
  public void close() {
    holder.close();
  }
}
