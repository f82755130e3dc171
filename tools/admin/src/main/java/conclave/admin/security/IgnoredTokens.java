package conclave.admin.security;

import conclave.admin.connection.Target;
import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyException;
import conclave.admin.member.QueriedServer;
import conclave.protocol.status.MemberState;
import java.util.List;

/**
 * Finds members that ignore a token despite {@code protect.keys}. Until etcd's users are enabled,
 * they give a console's certificate to its visitors. Members don't know whether a console runs.
 */
final class IgnoredTokens {
  private IgnoredTokens() {}

  static List<SecurityFinding> check(Target target, List<QueriedServer> servers) {
    List<QueriedServer> older = servers.stream().filter(IgnoredTokens::isAffected).toList();
    if (older.isEmpty() || hasUsers(target)) {
      return List.of();
    }
    return older.stream()
        .map(each ->
            SecurityFinding.general(
                SecurityFinding.Level.UNKNOWN,
                each.address(),
                "if a console before 0.6.0 runs with the administrator's certificate, its visitors are etcd's root",
                "upgrade the member, or enable etcd's users, as with \"conclave cert client NAME --prefix PREFIX\""))
        .toList();
  }

  private static boolean isAffected(QueriedServer server) {
    MemberState.Ports ports = server.state().ports();
    return server.version().matches(".*conclave-0\\.[45]\\..*")
        && server.state().protects(MemberState.Protected.KEYS)
        && ports != null
        && ports.etcdUrl() != null;
  }

  private static boolean hasUsers(Target target) {
    try {
      return KeyClient.of(target.withoutCredentials()).areUsersEnabled();
    } catch (KeyException unknown) {
      return false;
    }
  }
}
