package conclave.report;

import conclave.report.json.SnakeCase;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * The answer to {@code tenants}.
 *
 * @param tenants those that have caused the most load first
 * @param subtrees the largest ones below the root
 * @param sizes of the tenants that are defined
 */
@SnakeCase
public record Tenants(List<Tenant> tenants, List<Subtree> subtrees, List<Size> sizes) {
  public static final Tenants NONE = new Tenants(List.of(), List.of(), List.of());

  /**
   * What the clients of one tenant have used on the member.
   *
   * @param waitedMs the total time that requests have waited for their turn
   * @param quotaMs the same for the tenant's quota
   */
  public record Tenant(
      String tenant,
      long operations,
      long receivedBytes,
      long sentBytes,
      long waitedMs,
      long quotaMs,
      long connections,
      long sessions,
      long watches,
      long ephemerals) {
    public static Tenant idle(String name) {
      return new Tenant(name, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    }

    public Tenant plus(Tenant other) {
      return new Tenant(
          tenant,
          operations + other.operations,
          receivedBytes + other.receivedBytes,
          sentBytes + other.sentBytes,
          waitedMs + other.waitedMs,
          quotaMs + other.quotaMs,
          connections + other.connections,
          sessions + other.sessions,
          watches + other.watches,
          ephemerals + other.ephemerals);
    }

    /**
     * Returns the average use in one second since an earlier answer. The numbers of objects are the
     * present ones.
     */
    public Tenant perSecond(Tenants before, double seconds) {
      Tenant earlier =
          before.tenants.stream()
              .filter(each -> each.tenant.equals(tenant))
              .findAny()
              .orElse(idle(tenant));
      LongUnaryOperator rate = difference -> Math.max(0, Math.round(difference / seconds));
      return new Tenant(
          tenant,
          rate.applyAsLong(operations - earlier.operations),
          rate.applyAsLong(receivedBytes - earlier.receivedBytes),
          rate.applyAsLong(sentBytes - earlier.sentBytes),
          rate.applyAsLong(waitedMs - earlier.waitedMs),
          rate.applyAsLong(quotaMs - earlier.quotaMs),
          connections,
          sessions,
          watches,
          ephemerals);
    }
  }

  /** The znodes and keys of a tenant, as {@code du} counts them. */
  public record Size(String tenant, long bytes, long entries) {}

  /** A child of the root, with its descendants. */
  public record Subtree(String path, long znodes, long bytes) {}
}
