package conclave.launch.secure;

import static conclave.launch.secure.OperatorFolder.refused;
import static conclave.launch.secure.OperatorFolder.usage;

import conclave.admin.connection.Target;
import conclave.admin.security.StoredWithdrawals;
import conclave.admin.subtree.DirectSession;
import conclave.admin.tenant.TenantStore;
import conclave.client.ConclaveClient;
import conclave.launch.LaunchException;
import conclave.protocol.security.Withdrawals;
import conclave.protocol.security.Withdrawals.Entry;
import conclave.protocol.tenant.TenantSpec;
import conclave.server.auth.CertificateMarks;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Withdraws certificates and access, in the operator's folder and in the ensemble. A result of
 * false means that a member ignores the withdrawal, and that the certificate keeps its access
 * there.
 *
 * @param offline whether to change only the folder
 */
public record Revocation(
    CommandContext context, OperatorFolder folder, boolean offline, boolean dryRun) {

  /** Withdraws all certificates of a name, and passes its access to the successor. */
  public boolean withdraw(Issued issued, @Nullable String successor)
      throws LaunchException, IOException {
    requireOwnName(issued);
    if (OperatorFolder.isAdministrator(issued)) {
      throw usage("The ensemble needs an administrator. Add --replace.");
    }
    Issued next = successor == null ? null : folder.require(successor);
    if (next != null) {
      OperatorFolder.requireApplication(issued);
      OperatorFolder.requireApplication(next);
      if (next.isRevoked() || next.equals(issued)) {
        throw usage("--give-to needs another application, whose access isn't withdrawn.");
      }
    }
    FolderWithdrawals recorded = new FolderWithdrawals(folder);
    Entry earlier = recorded.list().certificates().get(FolderWithdrawals.namesOf(issued).get(0));
    String heir = next != null ? next.name() : earlier == null ? "" : earlier.successor();
    if (offline) {
      record(issued, new Entry(recorded.nextGeneration(issued, Withdrawals.NONE), false, heir));
      explainOffline(recorded);
      return true;
    }
    Entry entry = new Entry(recorded.nextGeneration(issued, stored()), false, heir);
    ListChange change =
        new ListChange(
            context, context.target(folder), folder, recorded.entries(issued, entry), false);
    change.requireQuorum(
        "Add another member first, or start those that are down. For a lost key, use --replace.");
    record(issued, entry);
    boolean isEnforced = change.write(dryRun);
    if (issued.kind() != Issued.Kind.CLIENT) {
      adviseOnBackups(recorded, issued);
      return isEnforced;
    }
    try (ConclaveClient session = context.connect(context.target(folder))) {
      Issued holder =
          next == null || dryRun
              ? next
              : folder.recordAccess(next, issued.paths(), issued.prefixes());
      new AccessRemoval(context, context.target(folder), issued, holder, dryRun)
          .run(folder, session);
      warnOfTenants(issued.name(), session);
    }
    return true;
  }

  /** The operator's file defines the tenants, so a change here would last only until its apply. */
  private void warnOfTenants(String name, ConclaveClient session)
      throws LaunchException, IOException {
    List<String> logins = List.of("x509:CN=" + name, TenantSpec.ETCD + name);
    new TenantStore(DirectSession.of(context.target(folder), session, DirectSession.Meter.NONE))
        .read().values().stream()
            .map(TenantStore.Stored::spec)
            .filter(tenant -> !Collections.disjoint(tenant.logins(), logins))
            .forEach(tenant ->
                context.warn(
                    "%s is a login of the tenant %s. Change the logins in the tenants' file, and apply it."
                        .formatted(name, tenant.name())));
  }

  /** The directory comes first, so that status --security notices an interrupted command. */
  private void record(Issued issued, Entry entry) throws IOException {
    if (!dryRun) {
      FolderWithdrawals recorded = new FolderWithdrawals(folder);
      folder.revoke(issued);
      recorded.add(recorded.entries(issued, entry));
    }
  }

  private Withdrawals stored() throws LaunchException {
    try (ConclaveClient session = context.connect(context.target(folder))) {
      return new StoredWithdrawals(session).read();
    }
  }

  /** Issues a new key under the same name, and withdraws the earlier ones. */
  public boolean replaceKey(Issued issued, Duration lifetime) throws LaunchException, IOException {
    requireOwnName(issued);
    FolderWithdrawals recorded = new FolderWithdrawals(folder);
    int generation = recorded.nextGeneration(issued, offline ? Withdrawals.NONE : stored());
    Target target = context.target(folder);
    if (!offline) {

      new ListChange(context, target, folder, Withdrawals.NONE, false).requireEnforcement();
    }
    if (generation > CertificateMarks.MAX_GENERATION) {
      throw refused(
          "The ensemble refuses all keys of "
              + issued.name()
              + ". Run \"conclave cert revoke --apply --exactly\" first.");
    }
    if (dryRun) {
      context.print(
          "Would replace "
              + folder.keyFile(issued)
              + ", and withdraw all earlier keys of "
              + issued.name()
              + ".");
      return true;
    }
    if (OperatorFolder.isAdministrator(issued)) {
      for (SuperDigests.OfMember member :
          offline ? List.<SuperDigests.OfMember>of() : SuperDigests.ask(target)) {
        if (member.digest().isEmpty()) {
          context.warn(
              member.address()
                  + " hasn't named its superDigest. If that was set by hand, its password works until the restart.");
        } else {
          recorded.add(Withdrawals.ofPassword(member.digest()));
        }
      }
      context.print(
          "The new password in %s works on each member after a restart with this line:"
              .formatted(folder.passwordFile()));
      context.print("  DigestAuthenticationProvider.superDigest=" + recorded.replacePassword());
    }
    folder.replace(issued, generation, lifetime);
    recorded.add(Withdrawals.NONE);
    context.print(
        "Replaced %s. Copy it to its host."
            .formatted(
                issued.kind() == Issued.Kind.BACKUP
                    ? "the keys in " + folder.folderOf(issued.name())
                    : folder.keyFile(issued)));
    if (issued.isRevoked() && issued.kind() == Issued.Kind.CLIENT) {
      context.print(
          "It has no access until you repeat \"conclave cert client\" with --path or --prefix.");
    }
    if (offline) {
      explainOffline(recorded);
      return true;
    }
    if (OperatorFolder.isAdministrator(issued)) {
      target = context.asAdministrator(folder, target.servers());
    }
    Withdrawals entries = recorded.entries(issued, new Entry(generation, true, ""));
    ListChange change =
        new ListChange(
            context,
            target,
            folder,
            entries.with(
                new Withdrawals(Withdrawals.NONE.certificates(), recorded.list().passwords())),
            false);
    change.requireQuorum(
        "The old key still works. When the member has loaded the new one, run \"conclave cert revoke --apply\".");
    boolean isEnforced = change.write(false);
    adviseOnBackups(recorded, issued);
    return isEnforced;
  }

  /** Repeats the folder's withdrawals. With {@code exactly}, all other withdrawals end. */
  public boolean applyAll(boolean exactly) throws LaunchException, IOException {
    Withdrawals list = new FolderWithdrawals(folder).list();
    Target target = context.target(folder);
    ListChange change = new ListChange(context, target, folder, list, exactly);
    change.requireQuorum("Give the members their latest keys, or start those that are down.");
    boolean isEnforced = change.write(dryRun);
    try (ConclaveClient session = context.connect(target)) {
      Withdrawals later = new StoredWithdrawals(session).read().beyond(list);
      List<Issued> clients =
          folder.issued().stream().filter(each -> each.kind() == Issued.Kind.CLIENT).toList();
      for (Issued former : clients) {
        // Another copy of the folder may have revived the name.
        Entry entry = later.certificates().get(former.name());
        if (former.isRevoked() && (entry == null || !entry.isReplaced())) {
          AccessRemoval removal =
              new AccessRemoval(context, target, former, heirOf(former, list), dryRun);
          removal.run(folder, session);
          removal.renewSharedGrants(session, clients);
        }
      }
      for (Issued valid : folder.issued()) {
        if (!valid.isRevoked()) {
          new AccessRemoval(context, target, valid, null, dryRun)
              .takeBack(session, FormerGrants.of(folder, valid));
        }
      }
    }
    return isEnforced;
  }

  /** Follows the successors to one that is valid; returns null without any. */
  private @Nullable Issued heirOf(Issued former, Withdrawals list) throws IOException {
    List<Issued> all = folder.issued();
    Issued heir = former;
    for (int steps = 0; heir != null && heir.isRevoked() && steps < all.size(); steps++) {
      Entry entry = list.certificates().get(heir.name());
      heir =
          all.stream()
              .filter(each -> entry != null && each.name().equals(entry.successor()))
              .findAny()
              .orElse(null);
    }
    return heir == null || heir.isRevoked() ? null : heir;
  }

  /** Takes only these subtrees and prefixes from an application. */
  public void takeBack(Issued issued, List<String> paths, List<String> prefixes)
      throws LaunchException, IOException {
    OperatorFolder.requireApplication(issued);
    if (!issued.paths().containsAll(paths) || !issued.prefixes().containsAll(prefixes)) {
      throw usage(
          "%s has only the subtrees %s and the prefixes %s."
              .formatted(issued.name(), issued.paths(), issued.prefixes()));
    }
    FormerGrants grants = new FormerGrants(paths, prefixes);
    try (ConclaveClient session = context.connect(context.target(folder))) {
      new AccessRemoval(context, context.target(folder), issued, null, dryRun)
          .takeBack(session, grants);
    }
    if (!dryRun) {
      grants.takeFrom(folder, issued);
    }
  }

  /** Certificates have only the first 64 characters of a long host name. */
  private void requireOwnName(Issued issued) throws LaunchException, IOException {
    for (Issued other : folder.issued()) {
      if (!other.isRevoked()
          && !other.name().equals(issued.name())
          && !Collections.disjoint(
              FolderWithdrawals.namesOf(other), FolderWithdrawals.namesOf(issued))) {
        throw refused(
            "The certificates of %s and %s have the same name. Only a new CA withdraws one of them."
                .formatted(issued.name(), other.name()));
      }
    }
  }

  private void adviseOnBackups(FolderWithdrawals recorded, Issued issued) throws IOException {
    List<String> others =
        issued.kind() == Issued.Kind.BACKUP ? recorded.sharingBackups(issued) : List.of();
    if (!others.isEmpty()) {
      context.warn(
          "If 0.4.0 has issued its client.pem, that can still list the members, because %s have the same name. Renew these, copy their files, and run \"conclave cert revoke --apply\"."
              .formatted(others));
    } else if (issued.kind() == Issued.Kind.BACKUP
        && recorded.folder().issued().stream()
            .anyMatch(each ->
                each.kind() == Issued.Kind.BACKUP
                    && !each.isRevoked()
                    && !each.name().equals(issued.name()))) {
      context.warn(
          "Every client.pem that 0.4.0 has issued for a backup is refused. If another backup still has one, copy its renewed files now.");
    }
  }

  private void explainOffline(FolderWithdrawals recorded) {
    context.print(
        dryRun
            ? "Would change only this directory."
            : "The ensemble doesn't know this yet. Run \"conclave cert revoke --apply\". If that can't connect, first copy %s into each member's dataDir as conclave.withdrawn, and restart the members."
                .formatted(recorded.file()));
  }
}
