package conclave.admin.tenant;

import conclave.admin.subtree.TreeSession;
import conclave.protocol.ErrorCode;
import conclave.protocol.tenant.TenantLimit;
import conclave.protocol.tenant.TenantSpec;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A tenant with its use, as the tools show it.
 *
 * @param logins without the hashes of passwords
 * @param openPaths those whose ACL admits every client
 * @param limits all that it has, and its bytes and entries in any case
 */
public record TenantListing(
    String name,
    List<String> logins,
    List<String> paths,
    List<String> prefixes,
    List<String> openPaths,
    List<Use> limits) {

  /**
   * @param used null if it is unknown
   * @param limit null for none
   */
  public record Use(
      String name, @Nullable Long used, @Nullable Long limit, @Nullable Long percent) {}

  /** Reads the ACLs of a tenant's paths. Blocks. */
  public static TenantListing of(TenantSpec tenant, TenantUsage usage, TreeSession session) {
    return new TenantListing(
        tenant.name(),
        tenant.logins().stream().map(Logins::shown).toList(),
        tenant.paths(),
        tenant.prefixes(),
        tenant.paths().stream()
            .filter(path ->
                session
                    .unless(session.acl(path), ErrorCode.NO_NODE, ErrorCode.NO_AUTH)
                    .join()
                    .filter(PathAccess::isOpen)
                    .isPresent())
            .toList(),
        Stream.of(TenantLimit.values())
            .filter(limit -> tenant.limit(limit) >= 0 || !TenantLimit.OF_CLIENTS.contains(limit))
            .map(limit -> use(limit, usage.used(tenant.name(), limit), tenant.limit(limit)))
            .toList());
  }

  private static Use use(TenantLimit limit, OptionalLong used, long most) {
    Long percent = null;
    if (used.isPresent() && most >= 0) {
      // A limit of 0 is reached.
      percent = most == 0 ? 100 : Math.round(100.0 * used.getAsLong() / most);
    }
    return new Use(
        limit.key(),
        used.isPresent() ? Long.valueOf(used.getAsLong()) : null,
        most < 0 ? null : Long.valueOf(most),
        percent);
  }
}
