package conclave.cli.common;

import conclave.http.TextFiles;
import conclave.protocol.FileText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Credentials of a session. No message contains the secret.
 *
 * @param scheme the authentication scheme, such as {@code digest}
 */
public record Credentials(String scheme, byte[] secret) {
  /** Returns the credentials of {@code --auth}, then those of {@code --auth-file}. */
  public static List<Credentials> of(List<String> options, List<Path> files) throws CommandFailure {
    List<Credentials> all = new ArrayList<>();
    for (String option : options) {
      all.add(parse(option, "--auth"));
    }
    for (Path file : files) {
      all.addAll(read(file));
    }
    return all;
  }

  /** Reads a file with {@code scheme:credentials} on each line; # begins a comment line. */
  public static List<Credentials> read(Path file) throws CommandFailure {
    List<Credentials> all = new ArrayList<>();
    int number = 0;
    try {
      for (String line : TextFiles.decode(TextFiles.bytes(file)).lines().toList()) {
        number++;
        if (!line.isBlank() && !line.startsWith("#")) {
          all.add(parse(line, file + ", line " + number + ","));
        }
      }
    } catch (NoSuchFileException e) {
      throw new CommandFailure(ExitCode.USAGE, "The file " + file + " does not exist.", e);
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "The file " + file + " can't be read: " + e.getMessage() + ".", e);
    }
    if (all.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "The file " + file + " has no credentials.");
    }
    return all;
  }

  static Credentials parse(String text, String where) throws CommandFailure {
    int colon = text.indexOf(':');
    if (colon <= 0) {
      throw new CommandFailure(
          ExitCode.USAGE,
          where + " must have the form scheme:credentials, as in digest:user:password.");
    }
    String invisible = FileText.invisibleIn(text.substring(0, colon));
    if (invisible != null) {
      throw new CommandFailure(ExitCode.USAGE, where + " has " + invisible + " in its scheme.");
    }
    return new Credentials(
        text.substring(0, colon), text.substring(colon + 1).getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Credentials credentials
        && scheme.equals(credentials.scheme)
        && Arrays.equals(secret, credentials.secret);
  }

  @Override
  public int hashCode() {
    return 31 * scheme.hashCode() + Arrays.hashCode(secret);
  }

  @Override
  public String toString() {
    return scheme + ":***";
  }
}
