package conclave.cli.shell.session;

import conclave.admin.connection.Target;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.Explain;
import conclave.cli.shell.terminal.Console;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Opens the shell's sessions. Ctrl-C interrupts that. */
final class SessionOpener {
  private SessionOpener() {}

  static ConclaveClient connect(Target target) throws CommandFailure, Console.Stopped {
    CompletableFuture<ConclaveClient> connecting;
    try {
      connecting = target.withoutCredentials().connect();
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, Shell.sentence(String.valueOf(e.getMessage())), e);
    }
    ConclaveClient client;
    try {
      client = get(connecting);
    } catch (Console.Stopped e) {
      connecting.thenAccept(ConclaveClient::closeAsync);
      throw e;
    }
    try {
      // Wait for each response, so that refused credentials are reported as such.
      for (ClientOptions.Credentials each : target.options().credentials()) {
        get(client.addAuth(each.scheme(), each.secret()));
      }
      return client;
    } catch (CommandFailure | Console.Stopped e) {
      client.closeAsync();
      throw e;
    }
  }

  private static <T> T get(CompletableFuture<T> future) throws CommandFailure, Console.Stopped {
    try {
      return future.get();
    } catch (InterruptedException e) {
      throw Console.Stopped.byInterrupt();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ConclaveException cause) {
        throw Explain.failure(cause);
      }
      throw new IllegalStateException("a request failed with an internal error", e);
    }
  }
}
