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
 * @param generation rises with each withdrawal; certificates of earlier ones are withdrawn
 * @param isOnlyForMetrics whether it is a client that may only read {@code /metrics}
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
    int generation,
    boolean isOnlyForMetrics) {

  /** What a certificate is for. Members and backups have the members' authority. */
  public enum Kind {
    MEMBER,
    BACKUP,
    CLIENT
  }

  /** Returns the record for a new name, before its first certificate. */
  static Issued unsigned(String name, Kind kind, List<String> hosts, boolean isOnlyForMetrics) {
    return new Issued(
        name, kind, 0, hosts, Instant.EPOCH, List.of(), List.of(), false, 0, isOnlyForMetrics);
  }

  /** Returns its name at the ports for clients. No application has a capital letter. */
  String clientName() {
    return kind == Kind.BACKUP ? "Backup " + name : name;
  }

  Issued at(Site site) {
    return new Issued(
        name,
        kind,
        site.id(),
        site.names(),
        expiry,
        paths,
        prefixes,
        isRevoked,
        generation,
        isOnlyForMetrics);
  }

  Issued expiringAt(Instant end) {
    return new Issued(
        name, kind, serverId, hosts, end, paths, prefixes, isRevoked, generation, isOnlyForMetrics);
  }

  Issued with(List<String> allPaths, List<String> allPrefixes) {
    return new Issued(
        name,
        kind,
        serverId,
        hosts,
        expiry,
        allPaths,
        allPrefixes,
        isRevoked,
        generation,
        isOnlyForMetrics);
  }

  public Issued revoked() {
    return new Issued(
        name, kind, serverId, hosts, expiry, paths, prefixes, true, generation, isOnlyForMetrics);
  }

  /** Returns the valid successor of a lost key. */
  Issued ofGeneration(int next) {
    return new Issued(
        name, kind, serverId, hosts, expiry, paths, prefixes, false, next, isOnlyForMetrics);
  }
}
