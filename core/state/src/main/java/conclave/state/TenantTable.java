package conclave.state;

import conclave.keyspace.KeyEscapes;
import conclave.keyspace.Keyspace;
import conclave.protocol.PathMap;
import conclave.protocol.tenant.TenantSpec;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tenants that the children of {@link TenantSpec#PARENT} define.
 *
 * <p>Their use isn't stored: the tree and the keyspace know the size of each subtree and prefix. So
 * it is right after any recovery. The tools refuse overlaps; a place that two tenants claim anyway
 * is limited by one of them.
 */
final class TenantTable {
  record Tenant(TenantSpec spec, List<byte[]> prefixes) {
    Tenant(TenantSpec spec) {
      this(spec, spec.prefixes().stream().map(KeyEscapes::parse).toList());
    }

    Use useOfKeys(Keyspace keys) {
      Use sum = Use.NONE;
      for (byte[] prefix : prefixes) {
        Keyspace.Size size = keys.sizeOfPrefix(prefix);
        sum = sum.plus(new Use(size.bytes(), size.keys()));
      }
      return sum;
    }

    /** Each path, login and prefix is in the definition and in up to two tables. */
    long bytes() {
      return 1_000
          + Stream.concat(clients(), spec.prefixes().stream())
              .mapToLong(each -> 550 + 4L * each.length())
              .sum();
    }

    Stream<String> clients() {
      return Stream.concat(spec.logins().stream(), spec.paths().stream());
    }
  }

  private final Tree tree;
  private final ClientTable clients;
  private final Map<String, Tenant> byName = new HashMap<>();
  private final PathMap<String> byPath = new PathMap<>();

  TenantTable(Tree tree, ClientTable clients) {
    this.tree = tree;
    this.clients = clients;
  }

  /** Follows the creation, change or deletion of any znode. */
  void changed(String path) {
    String name = TenantSpec.nameAt(path);
    if (name != null) {
      load(name);
    }
  }

  /** Reads the tenants of a tree that was loaded. */
  void loadAll() {
    Znode parent = tree.find(TenantSpec.PARENT);
    if (parent != null) {
      Arrays.stream(parent.children()).map(Znode::name).forEach(this::load);
    }
  }

  private void load(String name) {
    Znode node = tree.find(TenantSpec.PARENT + "/" + name);
    TenantSpec spec = node == null ? null : TenantSpec.parse(name, Content.data(node.content));
    Tenant before = byName.remove(name);
    if (spec != null && spec.problem().isEmpty()) {
      add(new Tenant(spec));
    }
    // After the addition, so that other threads never miss what stays.
    if (before != null) {
      removeRest(before);
      tree.countIndex(-before.bytes());
    }
  }

  private void add(Tenant tenant) {
    String name = tenant.spec.name();
    byName.put(name, tenant);
    tree.countIndex(tenant.bytes());
    tenant.spec.paths().forEach(path -> byPath.put(path, name));
    clients.change(table -> {
      table.byName().put(name, ClientQuota.of(tenant.spec::limit));
      tenant.clients().forEach(client -> table.tenants().put(client, name));
      tenant.prefixes.forEach(prefix -> table.tenantsByPrefix().put(prefix, name));
    });
  }

  /** Removes what a tenant had, and has no more. */
  private void removeRest(Tenant before) {
    String name = before.spec.name();
    Tenant now = byName.getOrDefault(name, new Tenant(TenantSpec.empty(name)));
    Set<String> keptClients = now.clients().collect(Collectors.toSet());
    Set<byte[]> keptPrefixes = new TreeSet<>(Arrays::compareUnsigned);
    keptPrefixes.addAll(now.prefixes);
    clients.change(table -> {
      before
          .clients()
          .filter(client -> !keptClients.contains(client) && table.tenants().remove(client, name))
          .forEach(byPath::remove);
      before.prefixes.stream()
          .filter(prefix -> !keptPrefixes.contains(prefix))
          .forEach(prefix -> table.tenantsByPrefix().remove(prefix, name));
      if (!byName.containsKey(name)) {
        table.byName().remove(name);
      }
    });
  }

  /** Returns by how much the tables grow if a znode gets this data, which must be well-formed. */
  long moreBytesFor(String path, byte @Nullable [] data) {
    String name = TenantSpec.nameAt(path);
    if (name == null) {
      return 0;
    }
    Tenant before = byName.get(name);
    long bytes = new Tenant(TenantSpec.parse(name, data)).bytes();
    return Math.max(0, bytes - (before == null ? 0 : before.bytes()));
  }

  Collection<Tenant> all() {
    return byName.values();
  }

  Tenant named(String name) {
    return Objects.requireNonNull(byName.get(name), name);
  }

  /** Returns the name of the tenant that has a path, or null. */
  @Nullable String ofPath(String path) {
    List<String> above = byPath.size() == 0 ? List.of() : byPath.atAndAbove(path);
    return above.isEmpty() ? null : above.getFirst();
  }

  boolean hasPrefixes() {
    return !clients.current().tenantsByPrefix().isEmpty();
  }

  /** Returns the name of the tenant that has a key, or null. */
  @Nullable String ofKey(byte[] key) {
    return clients.current().tenantOfKey(key);
  }

  /** Returns the size of a tenant's applied znodes, and of its keys in a keyspace. */
  Use useOf(Tenant tenant, Keyspace keys) {
    Use sum = tenant.useOfKeys(keys);
    for (String path : tenant.spec.paths()) {
      Znode top = tree.find(path);
      if (top != null) {
        sum = sum.plus(new Use(top.subtreeBytes(), 1 + top.descendants()));
      }
    }
    return sum;
  }
}
