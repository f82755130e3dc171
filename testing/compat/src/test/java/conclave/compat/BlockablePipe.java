package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.ChildProcess;
import java.nio.file.Path;
import java.util.List;

/** A named pipe for a server's log, whose reader can stop. */
final class BlockablePipe extends ChildProcess {
  private final Path pipe;

  BlockablePipe(Path home) throws Exception {
    super(home.resolve("piped.log"));
    pipe = home.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    start(new ProcessBuilder("cat", pipe.toString()));
  }

  /** Returns the command with both of its outputs in this pipe. */
  ProcessBuilder from(List<String> command) {
    ProcessBuilder piped =
        new ProcessBuilder("sh", "-c", "exec \"$@\" >\"$0\" 2>&1", pipe.toString());
    piped.command().addAll(command);
    return piped;
  }

  /** Lets the next write block until {@link #resume}. */
  void block() throws Exception {
    pause();
    new ProcessBuilder("sh", "-c", "yes '' | dd bs=1 oflag=nonblock of=\"$0\"", pipe.toString())
        .start()
        .waitFor();
  }
}
