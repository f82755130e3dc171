package conclave.cli.common;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The command-line options for credentials. */
public final class CredentialOptions {
  @Option(
      names = "--auth",
      paramLabel = "SCHEME:CREDENTIALS",
      order = 101,
      description = "Credentials, as in digest:user:password. May be repeated.")
  List<String> auth = new ArrayList<>();

  @Option(
      names = "--auth-file",
      paramLabel = "FILE",
      order = 101,
      description =
          "Read credentials from a file, one per line. Use this instead of --auth to hide them from"
              + " other users, who can see the arguments of processes.")
  List<Path> files = new ArrayList<>();

  /** Returns all credentials, including those in files. */
  public List<Credentials> read() throws CommandFailure {
    return Credentials.of(auth, files);
  }
}
