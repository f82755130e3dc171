package conclave.launch.container;

import conclave.admin.connection.Target;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.RefusedException;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.server.admin.DaemonThreads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restricts the top of a new tree to SASL users, as Bitnami's image does at its first start.
 *
 * @param marker exists until that is done, so that the next start continues an interrupted attempt
 */
record RootOwners(List<String> users, Path marker) {
  private static final Logger LOG = LoggerFactory.getLogger(RootOwners.class);
  private static final long PAUSE_MS = 200;

  /** Sets the ACLs in the background, as soon as the server has a quorum. */
  void assign(String address, Callable<ClientOptions> login) {
    DaemonThreads.named("conclave-root-acl").newThread(() -> run(address, login)).start();
  }

  private void run(String address, Callable<ClientOptions> login) {
    try {
      Target server = Target.of(address, login.call().withFirstConnectWithinMs(60_000));
      while (!attempt(server)) {
        Thread.sleep(PAUSE_MS);
      }
      Files.delete(marker);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      LOG.error("Cannot restrict the root to ZOO_SERVER_USERS; use setAcl: {}", e.getMessage());
    }
  }

  private boolean attempt(Target server) {
    List<Acl> acl = users.stream().map(user -> new Acl(Acl.ALL, new Id("sasl", user))).toList();
    try (ConclaveClient client = server.connect().join()) {
      for (String path : List.of("/", "/zookeeper", "/zookeeper/quota")) {
        restrict(client, path, acl);
      }
      return true;
    } catch (RefusedException e) {
      throw e;
    } catch (ConclaveException | CompletionException e) {
      LOG.warn("The root isn't restricted to ZOO_SERVER_USERS yet: {}", e.getMessage());
      return false;
    }
  }

  /** Keeps the ACLs of an existing ensemble, in which only this server's volume is new. */
  private void restrict(ConclaveClient client, String path, List<Acl> acl) {
    try {
      client.blocking().setAcl(path, acl, 0);
      LOG.info("Restricted {} to the SASL users {}", path, users);
    } catch (RefusedException e) {
      if (e.error() != ErrorCode.NO_AUTH && e.error() != ErrorCode.BAD_VERSION) {
        throw e;
      }
    }
  }
}
