package conclave.cli.demo;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.Folders;
import conclave.cli.common.Program;
import conclave.cli.common.StandardOutput;
import conclave.cli.common.Tty;
import conclave.client.ClientOptions;
import conclave.launch.LaunchException;
import conclave.launch.demo.Backlog;
import conclave.launch.ensemble.EnsembleLayout;
import conclave.launch.ensemble.RunningEnsemble;
import conclave.server.ExitCode;
import conclave.server.host.Signals;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** Runs an ensemble with an application, in a folder that lasts as long as this process. */
@Command(
    name = "demo",
    header = "Watch an application survive a crash, a flood and a mistake",
    description = {
      "Starts three servers on 127.0.0.1 in a temporary folder, the web console, and an "
          + "application that uses znodes and etcd's keys. All figures are measured in this run. "
          + "At the end, it removes the servers and the folder.",
      "",
      "Without a terminal, it plays kill leader, flood, fill and oops once, undoes the deletion, "
          + "and ends."
    },
    footer = {
      "@|bold While it runs, type:|@",
      "  kill leader  kill the leader, count the writes, and start it again",
      "  flood        let a noisy client write as fast as it can, for up to 5 s",
      "  fill         let a queue grow until the tree is full, and count the refusals",
      "  oops         delete the configuration, and show how to bring it back",
      "  quit         end the demo, as Ctrl-C does",
      "It also takes the words of \"conclave ensemble\", such as status and drain N.",
      "",
      "@|bold Exit status:|@",
      "  0  Done.",
      "  1  A check has failed. No check depends on a latency.",
      "  3  The temporary folder can't be used.",
      "  Other codes come from a server that could not start, or from a signal.",
      "",
      "@|bold Examples:|@",
      "  conclave demo",
      "  conclave demo < /dev/null   # play all steps"
    })
public final class DemoCommand implements Callable<Integer> {
  /** In the first minutes, three optimising compilers would take much of a small machine's CPU. */
  private static final List<String> JVM_FLAGS = List.of("-XX:TieredStopAtLevel=1");

  private @Nullable Path folder;
  private @Nullable RunningEnsemble ensemble;

  private final Program program;

  public DemoCommand(Program program) {
    this.program = program;
  }

  @Override
  public Integer call() throws CommandFailure, InterruptedException {
    PrintStream out = StandardOutput.open(true);
    Runtime.getRuntime().addShutdownHook(new Thread(this::remove, "conclave-last-will"));
    try {
      Demo demo = new Demo(program, open(), out);
      if (Tty.isInteractive()) {
        // Not by the prompt's queue, because a step may take a while.
        for (String signal : List.of("INT", "TERM")) {
          Signals.handle(
              signal,
              name -> {
                out.println();
                System.exit(demo.exitCode());
              });
        }
        demo.converse();
      } else {
        demo.play();
      }
      return demo.exitCode();
    } catch (LaunchException e) {
      throw new CommandFailure(e.exitCode(), e.text(), e);
    }
  }

  private synchronized RunningEnsemble open() throws CommandFailure, LaunchException {
    try {
      folder = Files.createTempDirectory("conclave-demo-");
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.DATA_DIRECTORY,
          "The demo can't create its folder: "
              + e
              + ". Choose another place with JVMFLAGS=-Djava.io.tmpdir=DIR.",
          e);
    }
    EnsembleLayout layout =
        EnsembleLayout.open(folder, new EnsembleLayout.Wish(3, null, null, false));
    for (EnsembleLayout.Member member : layout.members()) {
      configure(member.config());
    }
    ensemble =
        new RunningEnsemble(
            layout, program.dependentMainClass(), ClientOptions.defaults(), JVM_FLAGS);
    return ensemble;
  }

  private static void configure(Path config) throws CommandFailure {
    // The application logs a few megabytes a minute, for as long as the demo is left running.
    String lines = "autopurge.purgeInterval=1\nmaxTreeBytes=" + Backlog.TREE_BYTES + "\n";
    try {
      Files.writeString(config, lines, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.DATA_DIRECTORY, config + " can't be written: " + e + ".", e);
    }
  }

  private synchronized void remove() {
    // The other threads continue, and would report the end of the servers as a failure.
    PrintStream err = System.err;
    System.setErr(new PrintStream(OutputStream.nullOutputStream()));
    System.out.close();
    if (ensemble != null) {
      ensemble.killAll();
      ensemble.stopAll();
    }
    try {
      if (folder != null) {
        Folders.delete(folder);
      }
    } catch (IOException e) {
      err.println("The demo's folder " + folder + " can't be removed: " + e + ".");
    }
  }
}
