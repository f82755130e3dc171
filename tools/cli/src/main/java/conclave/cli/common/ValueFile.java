package conclave.cli.common;

import conclave.admin.text.Sizes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads the data of a znode or key from a file. */
public final class ValueFile {
  /** The limit for a value, or for a line of a script: an eighth of the heap, in whole MiB. */
  public static final int MAX_BYTES =
      Math.clamp(Runtime.getRuntime().maxMemory() >> 23, 1, 256) << 20;

  private ValueFile() {}

  /**
   * @param file {@code -} for standard input
   */
  public static byte[] read(String file) throws CommandFailure {
    boolean isInput = file.equals("-");
    try (InputStream opened = isInput ? null : Files.newInputStream(Path.of(file))) {
      byte[] bytes = (opened == null ? System.in : opened).readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw tooLarge(isInput ? "Standard input" : "The file " + file);
      }
      return bytes;
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  /** Returns the failure for an input of more than {@link #MAX_BYTES}. */
  public static CommandFailure tooLarge(String what) {
    return new CommandFailure(
        ExitCode.USAGE,
        "%s has more than %s, an eighth of this command's heap (ZK_CLIENT_HEAP). By default, servers accept about 1 MiB."
            .formatted(what, Sizes.text(MAX_BYTES)));
  }

  public static CommandFailure unreadable(String file, IOException cause) {
    String why =
        cause instanceof NoSuchFileException ? "does not exist" : "can't be read: " + cause;
    return new CommandFailure(ExitCode.USAGE, "The file " + file + " " + why + ".", cause);
  }
}
