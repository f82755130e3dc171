package conclave.cli.shell;

import conclave.harness.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;

/** A terminal in a separate tmux server, which runs one command. */
public final class Tmux implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final Path socket;

  private Tmux(Path socket) {
    this.socket = socket;
  }

  public static boolean isInstalled() {
    return Command.of("tmux", "-V").succeeds();
  }

  /**
   * Opens a terminal.
   *
   * @param command a command line for a POSIX shell
   */
  public static Tmux open(Path directory, int width, int height, String command)
      throws IOException {
    // Use a unique socket, because a server that is exiting may still hold the old one.
    Tmux tmux = new Tmux(directory.resolve("tmux-" + Long.toHexString(System.nanoTime())));
    // tmux refuses a command of more than 16 kB, which two class paths can exceed.
    Path script = Files.createTempFile(directory, "terminal-", ".sh");
    // Keep the output on the screen after the command has ended.
    Files.writeString(script, command + "; echo \"ended with $?\"; sleep 600\n");
    tmux.tmux(
        "new-session",
        "-d",
        "-x",
        Integer.toString(width),
        "-y",
        Integer.toString(height),
        ". '" + script + "'");
    return tmux;
  }

  /** Types text, or presses a key with a tmux name, such as Enter, Tab, C-c or Up. */
  public void keys(String... keys) throws IOException {
    for (String key : keys) {
      tmux("send-keys", key);
    }
  }

  /** Types these bytes, and presses Enter. */
  public void enter(byte[] line) throws IOException {
    Path file = Files.write(socket.resolveSibling("line"), line);
    tmux("load-buffer", file.toString());
    tmux("paste-buffer");
    keys("Enter");
  }

  /** Returns the screen content, without trailing blanks. */
  public String screen() throws IOException {
    return tmux("capture-pane", "-p");
  }

  /** Returns the screen content with colour sequences. */
  public String colouredScreen() throws IOException {
    return tmux("capture-pane", "-p", "-e");
  }

  /** Waits until the text appears on the screen. */
  public void await(String text) {
    Awaitility.await("\"" + text + "\" on the screen")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(50))
        .conditionEvaluationListener(evaluated -> {
          if (evaluated.getRemainingTimeInMS() < 500) {
            System.err.println(String.valueOf(lastScreen));
          }
        })
        .until(() -> look().contains(text));
  }

  private String lastScreen = "";

  private String look() throws IOException {
    lastScreen = screen();
    return lastScreen;
  }

  private String tmux(String... arguments) throws IOException {
    Command command = Command.of("tmux", "-S", socket, "-f", "/dev/null", arguments);
    Command.Result result = command.runMerged();
    if (result.exitCode() != 0) {
      throw new IOException(command + ": " + result.out());
    }
    return result.out();
  }

  @Override
  public void close() throws IOException {
    tmux("kill-server");
  }
}
