package conclave.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Lists {@code bench} in the help. {@link Main} runs the benchmarks from their own module. */
@Command(name = "bench", header = "Run benchmarks of Conclave, optionally against ZooKeeper")
final class BenchCommand implements Callable<Integer> {
  @Override
  public Integer call() {
    return Main.execute("bench", "--help");
  }
}
