package conclave.launch.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.connection.Target;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import conclave.server.auth.Identities;
import conclave.server.config.ServerConfig;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;

/**
 * A super user that exists for one run, and whose password is only in memory. It drains members,
 * and lets every client move the leader, which needs permission to write {@code /zookeeper/config}.
 */
final class TemporarySuperUser {
  /** The ACL version of {@code /zookeeper/config} until a client sets its ACL. */
  private static final int INITIAL_AVERSION = -1;

  private final String login = "super:" + UUID.randomUUID();

  /** Returns the credentials as {@code --auth} takes them. */
  String credentials() {
    return "digest:" + login;
  }

  /** Returns the flags for a server's JVM; none if its configuration has a super user. */
  List<String> flags(ServerConfig config) {
    ServerConfig.Security security = config.security();
    return security.superDigest() != null
        ? List.of()
        : List.of(
            "-Dzookeeper.DigestAuthenticationProvider.superDigest="
                + Identities.digest(security.digestAlgorithm(), login));
  }

  /** Sets the ACL unless a user has set it. Returns false if the servers don't permit that. */
  boolean openConfig(Target ensemble) {
    Target asSuper = ensemble.with(each -> each.withCredentials("digest", login.getBytes(UTF_8)));
    try (ConclaveClient client = asSuper.connect().join()) {
      if (client.blocking().exists(Paths.CONFIG).orElseThrow().aversion() == INITIAL_AVERSION) {
        List<Acl> acl = List.of(new Acl(Acl.READ | Acl.WRITE, Id.ANYONE));
        client.blocking().setAcl(Paths.CONFIG, acl, ConclaveClient.ANY_VERSION);
      }
      return true;
    } catch (ConclaveException | CompletionException ownSecuritySettings) {
      return false;
    }
  }
}
