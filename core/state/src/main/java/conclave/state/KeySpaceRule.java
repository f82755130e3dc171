package conclave.state;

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
 * keys themselves have filled the memory, and not for a tenant's limit or for a full tree.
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
    boolean isOfTenants = !owners.isEmpty() && owners.stream().allMatch(space::hasReserve);
    // A lease has no place, but the tenants' locks need one.
    if ((isOfTenants || effect instanceof Effect.Grant && isBesideFullTree(next))
        && next.sizeBytes() <= limits.keyBytesWithReserve(tree.memoryBytes())) {
      return Verdict.FITS;
    }
    if (!isBesideFullTree(next)) {
      return Verdict.ALARM;
    }
    notices.keysRefused(next.sizeBytes(), quotaBytes);
    return Verdict.REFUSED;
  }

  private boolean isBesideFullTree(Keyspace next) {
    return next.sizeBytes() <= Math.min(limits.maxKeyBytes(), tree.memoryBytes());
  }
}
