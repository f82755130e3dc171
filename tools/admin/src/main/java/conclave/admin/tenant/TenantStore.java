package conclave.admin.tenant;

import conclave.admin.subtree.SubtreeException;
import conclave.admin.subtree.TreeSession;
import conclave.admin.subtree.Write;
import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import conclave.protocol.tenant.TenantLimit;
import conclave.protocol.tenant.TenantSpec;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Reads and writes the tenants' znodes. Methods block. */
public record TenantStore(TreeSession session) {
  /** A tenant, and the version of its znode. */
  public record Stored(TenantSpec spec, int version) {}

  /**
   * Keeps a tool's session out of the tenants whose paths it reads next. Servers assign a client by
   * the first path of its connection, and a tenant's limits would slow the tool. Doesn't block.
   */
  public static void stayOutsideTenants(ConclaveClient client) {
    var unused = client.exists(TenantSpec.NO_TENANT_PATH);
  }

  /** Returns all tenants by name. */
  public SortedMap<String, Stored> read() {
    stayOutsideTenants(session.client());
    // The last command may have used another member.
    session.client().sync(Paths.ZOOKEEPER).join();
    Optional<Children> names =
        await(
            session.unless(
                session
                    .requireRead(TenantSpec.PARENT)
                    .thenCompose(_ -> session.client().getChildren(TenantSpec.PARENT))
                    .thenApply(Outcome::orThrow),
                ErrorCode.NO_NODE));
    Map<String, CompletableFuture<Optional<Node>>> reads = new TreeMap<>();
    for (String name : names.map(Children::names).orElse(List.of())) {
      reads.put(
          name, session.unless(session.node(TenantSpec.empty(name).znode()), ErrorCode.NO_NODE));
    }
    SortedMap<String, Stored> all = new TreeMap<>();
    reads.forEach((name, read) ->
        await(read)
            .map(node -> new Stored(TenantSpec.parse(name, node.data()), node.stat().version()))
            // Servers ignore the others, too.
            .filter(stored -> stored.spec.problem().isEmpty())
            .ifPresent(stored -> all.put(name, stored)));
    return all;
  }

  /** Returns one of the tenants that {@link #read} has returned, or fails. */
  public static Stored named(SortedMap<String, Stored> all, String name) {
    Stored stored = all.get(name);
    if (stored == null) {
      throw new SubtreeException(
          SubtreeException.Kind.INVALID,
          "There is no tenant \"%s\"; \"conclave tenant list\" shows the tenants.".formatted(name));
    }
    return stored;
  }

  /** Sets some limits, removes those without a value, and returns the tenant with them. */
  public TenantSpec setLimits(Stored stored, Map<TenantLimit, OptionalLong> changes) {
    Map<TenantLimit, Long> limits = new EnumMap<>(TenantLimit.class);
    limits.putAll(stored.spec.limits());
    changes.forEach((limit, value) ->
        value.ifPresentOrElse(most -> limits.put(limit, most), () -> limits.remove(limit)));
    TenantSpec next = stored.spec.withLimits(limits);
    next.problem()
        .ifPresent(problem -> {
          throw new SubtreeException(SubtreeException.Kind.INVALID, problem + ".");
        });
    update(next, stored.version);
    return next;
  }

  void create(TenantSpec tenant, List<Acl> acl) {
    List<Write> writes = new ArrayList<>();
    if (await(session.find(TenantSpec.PARENT)).isEmpty()) {
      writes.add(Write.Create.persistent(TenantSpec.PARENT, null, acl));
    }
    writes.add(Write.Create.persistent(tenant.znode(), tenant.toBytes(), acl));
    await(session.commit(writes));
  }

  void update(TenantSpec tenant, int version) {
    await(session.commit(List.of(new Write.SetData(tenant.znode(), tenant.toBytes(), version))));
  }

  void delete(Stored stored) {
    await(session.commit(List.of(new Write.Delete(stored.spec.znode(), stored.version))));
  }

  private <T> T await(CompletableFuture<T> request) {
    try {
      return request.join();
    } catch (CompletionException e) {
      ErrorCode error = session.refusal(e);
      if (error == ErrorCode.NO_AUTH) {
        throw new SubtreeException(
            SubtreeException.Kind.FORBIDDEN,
            "Not permitted on %s. Log in as an administrator, or as the user that has applied the tenants."
                .formatted(TenantSpec.PARENT));
      }
      if (error == ErrorCode.BAD_VERSION || error == ErrorCode.NODE_EXISTS) {
        throw new SubtreeException(
            SubtreeException.Kind.CHANGED, "The tenant was changed meanwhile. Try again.");
      }
      throw e;
    }
  }
}
