package conclave.state;

import conclave.keyspace.Auth;
import conclave.keyspace.Effect;
import conclave.keyspace.KeyWrite;
import conclave.keyspace.Keyspace;
import conclave.keyspace.SpaceRule;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether there is space for a change of keys, beside znodes and within tenants' limits.
 *
 * <p>The alarm stops all of etcd's clients until an operator clears it. So it is raised only if the
 * keys themselves have filled the memory, and no tenant has a prefix.
 *
 * @param quotaBytes what the keys may have beside the present znodes
 */
record KeySpaceRule(
    long quotaBytes,
    StateLimits limits,
    Tree tree,
    TenantTable tenants,
    TenantSpace space,
    Notices notices)
    implements SpaceRule {
  @Override
  public Verdict judge(Keyspace before, Effect effect, Keyspace next) {
    boolean grows = next.sizeBytes() > before.sizeBytes();
    List<KeyWrite> writes = effect instanceof Effect.Write write ? write.writes() : List.of();
    // Of several writes, one may free what another adds to another tenant.
    if (!grows && writes.size() < 2) {
      return Verdict.FITS;
    }
    if (effect instanceof Effect.ChangeAuth) {
      long mostBytes = Math.min(Auth.MAX_BYTES, limits.maxKeyBytes() / 2);
      if (next.auth().sizeBytes() > mostBytes) {
        notices.limitExceeded(
            0, "bytes of etcd's users and roles", next.auth().sizeBytes(), mostBytes);
        return Verdict.REFUSED;
      }
    }
    Set<@Nullable String> owners = new LinkedHashSet<>();
    for (KeyWrite write : tenants.all().isEmpty() ? List.<KeyWrite>of() : writes) {
      if (write instanceof KeyWrite.Put put) {
        owners.add(tenants.ofKey(put.key()));
      }
    }
    for (String tenant : owners) {
      if (tenant != null && space.refusesKeys(tenant, before, next)) {
        return Verdict.REFUSED;
      }
    }
    if (!grows || next.sizeBytes() <= quotaBytes) {
      return Verdict.FITS;
    }
    boolean isBesideFullTree =
        next.sizeBytes() <= Math.min(limits.maxKeyBytes(), tree.memoryBytes());
    if (!isBesideFullTree && !tenants.hasPrefixes()) {
      return Verdict.ALARM;
    }
    // A lease has no place, but locks need one. So all leases together count as one branch.
    boolean hasReserve =
        effect instanceof Effect.Grant
            ? isSmall(next.leaseBytes(), next)
            : !owners.isEmpty() && owners.stream().allMatch(owner -> hasReserve(owner, next));
    if (hasReserve && next.sizeBytes() <= limits.keyBytesWithReserve(tree.memoryBytes())) {
      return Verdict.FITS;
    }
    notices.keysRefused(
        "bytes of etcd's keys (%s), with %s of leases,"
            .formatted(
                quotaBytes < limits.maxKeyBytes()
                    ? "beside the znodes, within maxTreeBytes"
                    : "etcdQuotaBackendBytes",
                next.leaseBytes()),
        next.sizeBytes(),
        quotaBytes);
    return Verdict.REFUSED;
  }

  /** Tenants are the branches of the keys, and the keys without a tenant are a large one. */
  private boolean hasReserve(@Nullable String tenant, Keyspace next) {
    if (tenant == null) {
      return false;
    }
    long bytes = tenants.named(tenant).useOfKeys(next).bytes();
    // A tenant that has filled the keys' own quota needn't be the largest one, beside znodes.
    boolean hasFilledQuota =
        next.sizeBytes() > limits.maxKeyBytes()
            && bytes > MemoryLimit.thresholdBytes(quotaBytes, 0);
    return isSmall(bytes, next) || !hasFilledQuota && space.hasReserve(tenant);
  }

  private boolean isSmall(long branchBytes, Keyspace next) {
    return branchBytes <= MemoryLimit.thresholdBytes(quotaBytes, next.sizeBytes() - quotaBytes);
  }
}
