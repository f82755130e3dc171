package conclave.replica.admission;

import conclave.protocol.Id;
import conclave.protocol.Paths;
import conclave.protocol.tenant.TenantSpec;
import conclave.state.AclRules;
import conclave.state.ClientQuota;
import conclave.state.ClientQuotas;
import conclave.state.IpRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a client's tenant: the first quota or tenant that names an authenticated identity of the
 * client, its address or network, or the first path or key that it uses; otherwise its address. If
 * both name the same, the quota counts, because it is the more specific.
 */
public final class TenantRules {
  static final TenantRules NONE = new TenantRules(ClientQuotas.NONE);

  /** The quota for each address without one of its own. */
  private static final String DEFAULT = "default";

  /** The superuser has no quota, to be able to correct those of others. */
  private static final String SUPER = "super";

  private static final String IP = "ip";

  private final ClientQuotas quotas;

  private record Network(String name, IpRange range) {}

  /** Single addresses come before networks, and small networks before large ones. */
  private final List<Network> networks = new ArrayList<>();

  TenantRules(ClientQuotas quotas) {
    this.quotas = quotas;
    namesWith(IP + ":")
        .forEach(name -> {
          IpRange range = IpRange.of(name.substring(IP.length() + 1));
          if (range != null) {
            networks.add(new Network(name, range));
          }
        });
    networks.sort(
        Comparator.comparingInt((Network each) -> -each.range.prefixBits())
            .thenComparing(Network::name));
  }

  /** Each event loop has its own rules, so they search the shared tables, and copy no paths. */
  private Stream<String> namesWith(String prefix) {
    return Stream.concat(namesWith(prefix, quotas.byName()), namesWith(prefix, quotas.tenants()));
  }

  private static Stream<String> namesWith(String prefix, NavigableMap<String, ?> table) {
    return Stream.iterate(
        table.ceilingKey(prefix),
        name -> name != null && name.startsWith(prefix),
        table::higherKey);
  }

  ClientQuotas quotas() {
    return quotas;
  }

  /**
   * Returns the limited path that contains a path, and "" for none. Returns null if the path
   * doesn't show which application uses it: libraries begin with an ancestor of their own path, or
   * read the configuration.
   */
  public @Nullable String placeOf(String path) {
    if (namesWith("/").findAny().isEmpty()) {
      return "";
    }
    for (int end = path.length(); end >= 0; end = path.lastIndexOf('/', end - 1)) {
      String top = end == 0 ? Paths.ROOT : path.substring(0, end);
      if (top.startsWith("/")
          && (quotas.byName().containsKey(top) || quotas.tenants().containsKey(top))) {
        return top;
      }
    }
    String below = path.endsWith("/") ? path : path + "/";
    return below.startsWith(Paths.ZOOKEEPER + "/") || namesWith(below).findAny().isPresent()
        ? null
        : "";
  }

  /**
   * The name of a client's tenant.
   *
   * @param ids of the client, its address first
   * @param place from {@link #placeOf}
   */
  public String nameOf(List<Id> ids, @Nullable String place) {
    if (AclRules.isSuper(ids)) {
      return SUPER;
    }
    String address = ids.isEmpty() ? "" : ids.getFirst().id();
    if (quotas.byName().isEmpty() && quotas.tenants().isEmpty()) {
      return address;
    }
    Stream<String> logins =
        ids.stream()
            .filter(id -> !id.scheme().equals(IP))
            .sorted(Comparator.comparing(Id::id))
            .map(id -> id.scheme() + ":" + id.id());
    return first(logins, networksOf(address), Stream.ofNullable(place)).orElse(address);
  }

  /**
   * The tenant of a client of etcd. Without a quota or a tenant, that is its user or address.
   *
   * @param user empty for none
   * @param ofKey the tenant of the first key that it has used, or null
   */
  String nameOfEtcdClient(String address, String user, @Nullable String ofKey) {
    String login = TenantSpec.ETCD + user;
    // The administrator works on the keys of all tenants.
    String place = user.equals("root") ? null : ofKey;
    return first(Stream.of(login), networksOf(address), Stream.ofNullable(place))
        .orElse(user.isEmpty() ? address : login);
  }

  private Stream<String> networksOf(String address) {
    IpRange single = networks.isEmpty() ? null : IpRange.of(address);
    return single == null
        ? Stream.empty()
        : networks.stream().filter(each -> each.range.contains(single)).map(Network::name);
  }

  private Optional<String> first(
      Stream<String> logins, Stream<String> networks, Stream<String> places) {
    return Stream.concat(Stream.concat(logins, networks), places)
        .map(name -> quotas.byName().containsKey(name) ? name : quotas.tenants().get(name))
        .filter(Objects::nonNull)
        .findFirst();
  }

  /** The quota of a tenant with a name from {@link #nameOf}. */
  ClientQuota quotaOf(String name) {
    return name.equals(SUPER)
        ? ClientQuota.NONE
        : quotas
            .byName()
            .getOrDefault(name, quotas.byName().getOrDefault(DEFAULT, ClientQuota.NONE));
  }
}
