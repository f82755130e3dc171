package conclave.server;

import conclave.protocol.Acl;
import conclave.protocol.Paths;
import conclave.server.auth.Authorities;
import conclave.server.config.ServerConfig;
import conclave.server.exposure.Exposure;
import conclave.server.exposure.Finding;
import conclave.server.exposure.ServerFacts;
import conclave.server.loop.SharedTree;
import conclave.state.AclRules;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Collects the facts from which {@link Exposure} judges a running server. */
record ServerExposure(ServerStatus status, SharedTree tree, Supplier<ServerFacts.Bound> bound) {
  /** Reads the stores' files. */
  List<Finding> findings() {
    ServerConfig config = status.config();
    boolean usesClientTls =
        config.ports().secureClient() != null
            || config.clientTls().portUnification()
            || config.ports().etcd().usesTls();
    ServerConfig.QuorumSecurity members = config.ensemble().security();
    boolean sharesAuthority =
        usesClientTls
            && members.sslQuorum()
            && Authorities.isTrustedBy(config.clientTls().trustStore(), members.tls().trustStore());
    return Exposure.of(facts(sharesAuthority, status.certificateExpiry()));
  }

  /** See {@link Exposure#inconsistencies}. */
  List<String> inconsistencies() {
    return Exposure.inconsistencies(facts(false, Optional.empty()));
  }

  private ServerFacts facts(boolean sharesAuthority, Optional<Instant> certificateExpiry) {
    List<Acl> root = tree.look(state -> state.acl(Paths.ROOT));
    boolean isRootOpen =
        root == null
            || IntStream.of(Acl.READ, Acl.WRITE, Acl.CREATE, Acl.DELETE, Acl.ADMIN)
                .allMatch(permission -> AclRules.permits(root, permission, List.of()));
    return new ServerFacts(
        status.config(),
        bound.get(),
        isRootOpen,
        tree.keyspace().auth().isEnabled(),
        sharesAuthority,
        certificateExpiry,
        System.getProperties(),
        Instant.now());
  }
}
