package conclave.cli.common;

import conclave.protocol.Paths;
import conclave.protocol.ShellWords;
import picocli.CommandLine.ITypeConverter;

/** Converts paths as users type them. */
public final class PathText implements ITypeConverter<String> {
  private static final int MAX_HINT_CHARS = 1_000;

  /** Removes trailing slashes, which completion leaves behind. */
  public static String of(String typed) {
    int end = typed.length();
    while (end > 1 && typed.charAt(end - 1) == '/') {
      end--;
    }
    return typed.substring(0, end);
  }

  @Override
  public String convert(String typed) {
    return of(typed);
  }

  /** Returns a valid path of a znode. */
  public static String valid(String typed) throws CommandFailure {
    String path = of(typed);
    if (!Paths.isValid(path)) {
      throw new CommandFailure(
          ExitCode.USAGE, "Invalid path \"" + typed + "\": " + Paths.problem(path) + ".");
    }
    return path;
  }

  /**
   * Returns a path as one word of a command that users may paste into our shell or a POSIX shell.
   * The two have no common way to quote an apostrophe, and a long message is shortened. So such
   * paths become {@code PATH}.
   */
  public static String inCommand(String path) {
    return path.contains("'") || path.length() > MAX_HINT_CHARS ? "PATH" : ShellWords.quoted(path);
  }
}
