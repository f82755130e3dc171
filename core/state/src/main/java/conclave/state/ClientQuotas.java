package conclave.state;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The limits for clients, and the clients of each tenant. Any thread may read them.
 *
 * <p>The state machine changes the maps in place, so that a change costs the same with any number
 * of quotas. It publishes another object after each change.
 *
 * @param byName by {@code scheme:id}, {@code /path}, {@code default} or the name of a tenant
 * @param tenants the names of tenants, by {@code scheme:id} or {@code /path}
 * @param tenantsByPrefix the same by a prefix of keys
 */
public record ClientQuotas(
    NavigableMap<String, ClientQuota> byName,
    NavigableMap<String, String> tenants,
    NavigableMap<byte[], String> tenantsByPrefix) {
  public static final ClientQuotas NONE = of(Map.of());

  /** Returns quotas without tenants. */
  public static ClientQuotas of(Map<String, ClientQuota> byName) {
    return new ClientQuotas(
        new TreeMap<>(byName), new TreeMap<>(), new TreeMap<>(Arrays::compareUnsigned));
  }

  /** Returns the tenant that has a key, or null. */
  public @Nullable String tenantOfKey(byte[] key) {
    Map.Entry<byte[], String> floor = tenantsByPrefix.floorEntry(key);
    if (floor == null) {
      return null;
    }
    int difference = Arrays.mismatch(floor.getKey(), key);
    return difference < 0 || difference == floor.getKey().length ? floor.getValue() : null;
  }
}
