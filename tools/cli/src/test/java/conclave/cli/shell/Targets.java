package conclave.cli.shell;

import conclave.admin.connection.Target;
import conclave.client.ClientOptions;

/** Targets as the shell's options produce them. */
final class Targets {
  private Targets() {}

  static Target of(String servers, int sessionTimeoutMs, boolean renewsSession) {
    return Target.of(
        servers,
        ClientOptions.defaults()
            .withSessionTimeoutMs(sessionTimeoutMs)
            .withFirstConnectWithinMs(0)
            .withRenewSession(renewsSession));
  }
}
