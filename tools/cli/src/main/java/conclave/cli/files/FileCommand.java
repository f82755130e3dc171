package conclave.cli.files;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.Progress;
import conclave.cli.common.StandardOutput;
import conclave.cli.common.VisibleText;
import conclave.storage.Disk;
import conclave.storage.RealDisk;
import conclave.storage.StorageException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** A command that reads files of a server. */
abstract class FileCommand implements Callable<Integer> {
  private final Progress progress = Progress.onTerminal();
  private final Disk disk = new WatchedDisk(new RealDisk(), progress);
  private PrintStream out = System.out;

  /** Runs the command and returns the exit code. */
  abstract int run() throws IOException, CommandFailure;

  @Override
  public final Integer call() throws CommandFailure {
    out = StandardOutput.open(false);
    try {
      return run();
    } catch (StorageException e) {
      throw new CommandFailure(ExitCode.REFUSED, sentence(String.valueOf(e.getMessage())), e);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.NO_CONNECTION, explain(e), e);
    } finally {
      progress.clear();
      out.flush();
    }
  }

  final Disk disk() {
    return disk;
  }

  /** Clears the progress bar and prints a line on standard output. */
  final void print(String line) {
    progress.clear();
    out.println(line);
  }

  /** Prints a line on standard error, after flushing standard output. */
  final void warn(String line) {
    progress.clear();
    out.flush();
    System.err.println(VisibleText.of(line));
  }

  /** Reports a listed file as skipped if a running server has deleted it; returns whether so. */
  final boolean skipIfPurged(Path file) {
    boolean isPurged = Files.notExists(file, LinkOption.NOFOLLOW_LINKS);
    if (isPurged) {
      warn(file + " was purged meanwhile, and is skipped.");
    }
    return isPurged;
  }

  /** Whether the reader of standard output has exited, such as {@code head}. */
  final boolean isOutputClosed() {
    return System.out.checkError();
  }

  static String sentence(String message) {
    return message.endsWith(".") ? message : message + ".";
  }

  private static String explain(IOException e) {
    String message = String.valueOf(e.getMessage());
    if (e instanceof NoSuchFileException || e instanceof FileNotFoundException) {
      return message + " does not exist.";
    }
    if (e instanceof AccessDeniedException) {
      return message + " can't be accessed by this user; run the command as the server's user.";
    }
    if (e instanceof FileAlreadyExistsException) {
      return message + " already exists; move it away or choose another file with --out.";
    }
    return sentence("A file can't be read or written: " + message);
  }
}
