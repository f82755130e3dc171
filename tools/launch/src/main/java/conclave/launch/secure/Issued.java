package conclave.launch.secure;

import java.time.Instant;
import java.util.List;

/**
 * A certificate that the operator has issued, with the access that goes with it.
 *
 * @param serverId of a member; else 0
 * @param hosts the names that it serves under; none for a client
 * @param paths the subtrees of a client
 * @param prefixes the keys of a client
 * @param generation how often a lost key was replaced; certificates of earlier ones are withdrawn
 */
public record Issued(
    String name,
    Kind kind,
    long serverId,
    List<String> hosts,
    Instant expiry,
    List<String> paths,
    List<String> prefixes,
    boolean isRevoked,
    int generation) {

  /** What a certificate is for. Members and backups have the members' authority. */
  public enum Kind {
    MEMBER,
    BACKUP,
    CLIENT
  }

  Issued expiringAt(Instant end) {
    return new Issued(name, kind, serverId, hosts, end, paths, prefixes, isRevoked, generation);
  }

  Issued with(List<String> allPaths, List<String> allPrefixes) {
    return new Issued(
        name, kind, serverId, hosts, expiry, allPaths, allPrefixes, isRevoked, generation);
  }

  Issued revoked() {
    return new Issued(name, kind, serverId, hosts, expiry, paths, prefixes, true, generation);
  }

  /** Returns the valid successor of a lost key. */
  Issued ofGeneration(int next) {
    return new Issued(name, kind, serverId, hosts, expiry, paths, prefixes, false, next);
  }
}
