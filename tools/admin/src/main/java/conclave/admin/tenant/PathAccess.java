package conclave.admin.tenant;

import conclave.admin.subtree.SharedParents;
import conclave.admin.subtree.TopZnodes;
import conclave.admin.tenant.TenantPlan.Step;
import conclave.client.BlockingClient;
import conclave.client.RefusedException;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import conclave.protocol.status.MemberState.Protected;
import conclave.protocol.tenant.TenantSpec;
import conclave.protocol.tenant.TenantSpec.Grant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the paths of tenants, and their entries in ACLs.
 *
 * @param administrators their entries for a new znode; empty if the caller has no login
 */
record PathAccess(
    BlockingClient client, List<Acl> administrators, Set<Protected> protections, TenantPlan plan) {
  private static final List<Acl> READ_AND_CREATE =
      List.of(new Acl(Acl.READ | Acl.CREATE, Id.ANYONE));

  /** The entries that exist for a tenant after some steps. */
  record Additions(List<Grant> grants, List<Step> steps) {}

  /** Whether the servers accept an entry. They check the ACL before they find the znode. */
  static boolean accepts(BlockingClient client, Acl entry) {
    try {
      client.create(Paths.ZOOKEEPER, null, CreateMode.PERSISTENT, List.of(entry));
      return true;
    } catch (RefusedException e) {
      return e.error() != ErrorCode.INVALID_ACL;
    }
  }

  static boolean isOpen(List<Acl> acl) {
    return acl.stream().anyMatch(entry -> entry.id().equals(Id.ANYONE) && entry.perms() != 0);
  }

  /** Returns the steps that take back some entries. */
  List<Step> removals(String tenant, List<Grant> grants) {
    List<Step> steps = new ArrayList<>();
    for (Grant grant : grants) {
      Acl entry = Logins.entryOf(grant.login());
      if (aclOf(grant.path()).orElse(List.of()).contains(entry)) {
        steps.add(
            new Step(
                tenant,
                "remove %s from the ACL of %s".formatted(Logins.shown(grant.login()), grant.path()),
                () -> change(grant.path(), acl -> without(acl, entry))));
      }
    }
    return steps;
  }

  /** Names the access that a tenant keeps without its grants. */
  void warnOfRemaining(TenantSpec tenant) {
    for (String path : tenant.paths()) {
      List<Acl> acl = aclOf(path).orElse(List.of());
      if (isOpen(acl)) {
        plan.warn(
            "%s stays open to all clients, without limits. Close it by setAcl.".formatted(path));
      }
      Logins.forZnodes(tenant).stream()
          .filter(login -> !tenant.grants().contains(new Grant(path, login)))
          .filter(login -> acl.stream().anyMatch(it -> it.id().equals(Logins.idOf(login))))
          .forEach(login ->
              plan.warn(
                  "%s can still use %s, because apply hasn't added that entry. Remove it by setAcl, or by \"conclave cert revoke\"."
                      .formatted(Logins.shown(login), path)));
    }
  }

  private static boolean isWanted(Grant grant, TenantSpec wanted) {
    return wanted.paths().contains(grant.path()) && wanted.logins().contains(grant.login());
  }

  private static List<Acl> without(List<Acl> acl, Acl entry) {
    List<Acl> rest = acl.stream().filter(each -> !each.equals(entry)).toList();
    return rest.isEmpty() ? TopZnodes.ONLY_SUPER_USER : rest;
  }

  /**
   * @param recorded the entries that were added for any tenant of the plan
   */
  Additions additions(TenantSpec before, TenantSpec wanted, Set<Grant> recorded) {
    List<String> logins = Logins.forZnodes(wanted);
    logins.stream()
        .filter(login -> !before.logins().contains(login))
        .filter(login -> !accepts(client, Logins.entryOf(login)))
        .forEach(login ->
            plan.refuse(
                "The servers accept no ACL with %s, a login of %s. Check its spelling, and that they have %s logins."
                    .formatted(Logins.shown(login), wanted.name(), Logins.idOf(login).scheme())));
    Set<Grant> grants =
        before.grants().stream()
            .filter(grant -> isWanted(grant, wanted))
            .collect(Collectors.toCollection(LinkedHashSet::new));
    List<Step> steps = new ArrayList<>();
    for (String path : wanted.paths()) {
      Optional<List<Acl>> acl = aclOf(path);
      boolean mayBeHidden =
          protections.contains(Protected.SUBTREES)
              && !logins.isEmpty()
              && !before.paths().contains(path);
      if (acl.isEmpty() || mayBeHidden && !acl.get().isEmpty()) {
        steps.addAll(access(wanted.name(), path, logins, acl.isPresent()));
      }
      for (String login : logins) {
        Grant grant = new Grant(path, login);
        if (acl.isEmpty()) {
          grants.add(grant);
        } else if (lacks(acl.get(), login) || recorded.contains(grant) && !grants.contains(grant)) {
          // In the second case, the login and the path come from another tenant, which removes it.
          grants.add(grant);
          steps.add(addition(wanted.name(), grant));
        }
      }
    }
    return new Additions(List.copyOf(grants), steps);
  }

  /** An entry with fewer permissions is the operator's choice, and stays as it is. */
  private static boolean lacks(List<Acl> acl, String login) {
    return !acl.isEmpty() && acl.stream().noneMatch(it -> it.id().equals(Logins.idOf(login)));
  }

  private Step addition(String tenant, Grant grant) {
    List<Acl> entry = List.of(Logins.entryOf(grant.login()));
    return new Step(
        tenant,
        "add %s to the ACL of %s".formatted(Logins.shown(grant.login()), grant.path()),
        () -> change(grant.path(), acl -> joined(acl, entry)));
  }

  private static List<Acl> joined(List<Acl> first, List<Acl> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }

  /** Returns the steps that let a tenant reach a path, and names what prevents that. */
  private List<Step> access(String tenant, String path, List<String> logins, boolean exists) {
    SharedParents parents =
        SharedParents.of(client, path, logins.stream().map(Logins::idOf).toList());
    if (parents.closed() != null && protections.contains(Protected.SUBTREES)) {
      String text =
          "%s is below %s, which %s may not read. Allow that by setAcl, or choose another path."
              .formatted(path, parents.closed(), tenant);
      if (exists) {
        plan.warn(text);
      } else {
        plan.refuse(text);
      }
    }
    if (!logins.isEmpty()) {
      warnOfDeletions(Paths.parent(path), parents);
    }
    // A client with DELETE on the parent can replace an empty path by a znode of its own.
    List<Acl> ofParents =
        protections.contains(Protected.ROOT)
            ? joined(administrators, Acl.READ_ONLY)
            : administrators.isEmpty() ? Acl.OPEN : joined(administrators, READ_AND_CREATE);
    Runnable prepare = () -> parents.prepare(client, ofParents);
    List<Step> steps = new ArrayList<>();
    if (parents.privateTop() != null) {
      steps.add(new Step(tenant, "let all clients read " + parents.privateTop(), prepare));
    }
    if (!exists) {
      steps.add(creation(tenant, path, logins, prepare));
    }
    return steps;
  }

  private void warnOfDeletions(String parent, SharedParents parents) {
    if (parent.equals(Paths.ROOT) && !protections.contains(Protected.ROOT)) {
      plan.warn("Without protect.root, every client can delete an empty path directly below /.");
    } else if (parents.open().contains(parent)
        && client.getAcl(parent).stream()
            .anyMatch(it -> it.id().equals(Id.ANYONE) && (it.perms() & Acl.DELETE) != 0)) {
      plan.warn(
          "Every client can delete an empty path in %s. Close it by setAcl.".formatted(parent));
    }
  }

  private Step creation(String tenant, String path, List<String> logins, Runnable prepareParents) {
    List<Acl> own = logins.stream().map(Logins::entryOf).toList();
    if (!own.isEmpty() && administrators.isEmpty()) {
      plan.warn(
          "You have no login, so you will have no access to the new closed paths. To keep it, add --auth digest:USER:PASSWORD.");
    }
    if (!own.isEmpty() && !protections.contains(Protected.SUBTREES)) {
      plan.warn(
          "Without protect.subtrees, a closed path doesn't protect the open znodes below it.");
    }
    List<Acl> acl = own.isEmpty() ? Acl.OPEN : joined(administrators, own);
    return new Step(
        tenant,
        "create %s, %s"
            .formatted(
                path,
                own.isEmpty()
                    ? "open to all clients"
                    : logins.stream()
                        .map(Logins::shown)
                        .collect(Collectors.joining(", ", "for ", ""))),
        () -> {
          prepareParents.run();
          client.create(path, new byte[0], CreateMode.PERSISTENT, acl);
        });
  }

  /** Returns nothing for a missing znode, and an empty ACL if the caller may not change it. */
  private Optional<List<Acl>> aclOf(String path) {
    try {
      List<Acl> acl = client.getAcl(path);
      if (acl.stream().noneMatch(entry -> entry.id().hidesHash())) {
        return Optional.of(acl);
      }
    } catch (RefusedException e) {
      if (e.error() == ErrorCode.NO_NODE) {
        return Optional.empty();
      }
    }
    plan.warn("The ACL of %s stays as it is, because you may not change it.".formatted(path));
    return Optional.of(List.of());
  }

  private void change(String path, UnaryOperator<List<Acl>> change) {
    try {
      int aversion = client.exists(path).map(Stat::aversion).orElse(0);
      client.setAcl(path, change.apply(client.getAcl(path)), aversion);
    } catch (RefusedException e) {
      if (e.error() != ErrorCode.NO_AUTH) {
        throw e;
      }
      // The limits matter more, and the application has chosen this ACL.
      plan.warn("The ACL of %s stays as it is, because you may not change it.".formatted(path));
    }
  }
}
