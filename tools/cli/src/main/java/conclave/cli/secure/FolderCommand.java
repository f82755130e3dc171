package conclave.cli.secure;

import static conclave.protocol.ShellWords.quoted;

import conclave.admin.keys.KeyException;
import conclave.admin.subtree.SubtreeException;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.Explain;
import conclave.cli.common.KeyFailure;
import conclave.cli.common.SubtreeFailure;
import conclave.cli.common.VisibleText;
import conclave.client.ConclaveException;
import conclave.launch.LaunchException;
import conclave.launch.secure.OperatorFolder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Option;

/** A command that works in the operator's directory. */
abstract class FolderCommand implements Callable<Integer> {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      order = 90,
      description = "The directory with the CAs and all folders. Default: this one.")
  Path directory = Path.of("");

  /** Returns the exit code. */
  abstract int run() throws CommandFailure, LaunchException, IOException;

  @Override
  public final Integer call() throws CommandFailure {
    try {
      Closeable lock = OperatorFolder.lock(directory);
      try (lock) {
        return run();
      }
    } catch (LaunchException e) {
      throw new CommandFailure(e.exitCode(), e.text(), e);
    } catch (ConclaveException e) {
      throw Explain.failure(e);
    } catch (SubtreeException | CompletionException e) {
      throw SubtreeFailure.of(e);
    } catch (KeyException e) {
      throw KeyFailure.of(e);
    } catch (IOException e) {
      String reason =
          e instanceof NoSuchFileException
              ? " does not exist"
              : e instanceof AccessDeniedException ? " can't be accessed by this user" : "";
      throw new CommandFailure(
          ExitCode.NO_CONNECTION, "A file can't be used: " + e.getMessage() + reason + ".", e);
    }
  }

  static void print(String line) {
    System.out.println(VisibleText.of(line));
  }

  static void warn(String line) {
    System.err.println(VisibleText.of(line));
  }

  /** Prints which files the command has kept because they were edited. */
  static void warnOfKept(OperatorFolder folder) {
    folder.output().warnings().forEach(FolderCommand::warn);
  }

  /** Prints the files that the command has written and kept. */
  static void printWritten(OperatorFolder folder) {
    List<Path> written = folder.output().written();
    written.forEach(file -> print("Wrote " + file + "."));
    if (written.isEmpty()) {
      print("No file has changed.");
    }
    warnOfKept(folder);
  }

  /** Says where {@code myid} belongs if a member's data isn't in its folder. */
  static void printDataDir(String dataDir) {
    if (!dataDir.isEmpty()) {
      print("First copy data/myid from the folder into " + quoted(dataDir) + ".");
    }
  }

  /** Returns what a further command needs to work in the same directory. */
  final String directoryOption() {
    return directory.toString().isEmpty() ? "" : " --dir " + quoted(directory);
  }
}
