package conclave.admin.tenant;

import conclave.admin.activity.Answer;
import conclave.protocol.tenant.TenantLimit;
import conclave.report.Tenants;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * What tenants use of their limits. A limit for clients applies to each member, so the member with
 * the highest use counts.
 */
public final class TenantUsage {
  private record Key(String tenant, TenantLimit limit) {}

  private final Map<Key, Long> used = new HashMap<>();
  private boolean hasClients;
  private boolean hasRates;

  private TenantUsage() {}

  /** Returns the use without rates. */
  public static TenantUsage of(List<Answer<Tenants>> answers) {
    TenantUsage usage = new TenantUsage();
    for (Answer<Tenants> answer : answers) {
      usage.hasClients |= answer.isGiven();
      answer
          .items(Tenants::sizes)
          .forEach(size -> {
            usage.add(size.tenant(), TenantLimit.BYTES, size.bytes());
            usage.add(size.tenant(), TenantLimit.ENTRIES, size.entries());
          });
      answer
          .items(Tenants::tenants)
          .forEach(clients -> {
            usage.add(clients.tenant(), TenantLimit.SESSIONS, clients.sessions());
            usage.add(clients.tenant(), TenantLimit.WATCHES, clients.watches());
            usage.add(clients.tenant(), TenantLimit.EPHEMERALS, clients.ephemerals());
          });
    }
    return usage;
  }

  /** Returns the use with the rates since earlier answers of the same members. */
  public static TenantUsage of(
      List<Answer<Tenants>> earlier, List<Answer<Tenants>> answers, double seconds) {
    TenantUsage usage = of(answers);
    for (int i = 0; i < answers.size(); i++) {
      Tenants before = earlier.get(i).result();
      if (before != null && answers.get(i).isGiven()) {
        usage.hasRates = true;
        answers
            .get(i)
            .items(Tenants::tenants)
            .map(clients -> clients.perSecond(before, seconds))
            .forEach(rate -> {
              usage.add(rate.tenant(), TenantLimit.OPERATIONS_PER_SECOND, rate.operations());
              long bytes = rate.receivedBytes() + rate.sentBytes();
              usage.add(rate.tenant(), TenantLimit.BYTES_PER_SECOND, bytes);
            });
      }
    }
    return usage;
  }

  private void add(String tenant, TenantLimit limit, long value) {
    used.merge(new Key(tenant, limit), value, Math::max);
  }

  /** Returns a tenant's use; empty if it is unknown. */
  public OptionalLong used(String tenant, TenantLimit limit) {
    Long value = used.get(new Key(tenant, limit));
    boolean isKnown =
        switch (limit) {
          case BYTES, ENTRIES, SESSIONS_PER_SECOND -> value != null;
          case OPERATIONS_PER_SECOND, BYTES_PER_SECOND -> hasRates;
          case SESSIONS, WATCHES, EPHEMERALS -> hasClients;
        };
    return isKnown ? OptionalLong.of(value == null ? 0 : value) : OptionalLong.empty();
  }
}
