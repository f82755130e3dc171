package conclave.cli.common;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options for credentials. */
public final class CredentialOptions {
  @Option(
      names = "--auth",
      paramLabel = "SCHEME:CREDENTIALS",
      order = 205,
      description = "Credentials, as in digest:user:password. May be repeated.")
  List<String> auth = new ArrayList<>();

  @Option(
      names = "--auth-file",
      paramLabel = "FILE",
      order = 205,
      description =
          "Read credentials from a file, one per line. Use this instead of --auth to hide them from"
              + " other users, who can see the arguments of processes.")
  List<Path> files = new ArrayList<>();

  /** A file may be a pipe, which can be read only once. */
  private @Nullable List<Credentials> all;

  /** Returns all credentials, including those in files. */
  public List<Credentials> read() throws CommandFailure {
    if (all == null) {
      all = List.copyOf(Credentials.of(auth, files));
    }
    return all;
  }
}
