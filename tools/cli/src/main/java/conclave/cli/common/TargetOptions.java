package conclave.cli.common;

import conclave.admin.target.Target;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of every command that connects: servers, TLS and credentials. */
public final class TargetOptions {
  @Option(
      names = {"--server", "-S"},
      paramLabel = "HOSTS",
      defaultValue = "${env:CONCLAVE_SERVER:-localhost:2181}",
      order = 100,
      description = "Servers, as host:port,host:port/chroot.")
  String servers = "localhost:2181";

  @Mixin CredentialOptions credentials = new CredentialOptions();

  /** Returns what the options, the profile and the environment name. */
  public Target target() throws CommandFailure {
    ClientOptions options =
        ClientSasl.addTo(ClientTls.addTo(ClientOptions.defaults().withFirstConnectWithinMs(0)));
    for (Credentials each : credentials.read()) {
      options = options.withCredentials(each.scheme(), each.secret());
    }
    return Target.of(servers, options);
  }

  /** Returns what a profile alone names; {@code servers} replaces its servers. */
  public static Target ofProfile(Path profile, @Nullable String servers) throws CommandFailure {
    throw new CommandFailure(ExitCode.USAGE, "Profiles are not supported: " + profile + servers);
  }

  /** Opens a session, and explains a failure. */
  public static ConclaveClient connect(Target target) throws CommandFailure {
    try {
      return target.connect().join();
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, e.getMessage() + ".", e);
    } catch (CompletionException e) {
      if (e.getCause() instanceof ConclaveException cause) {
        throw Explain.failure(cause);
      }
      throw e;
    }
  }
}
