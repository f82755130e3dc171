package conclave.launch.secure;

import conclave.admin.EnsembleReport;
import conclave.admin.connection.Target;
import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyException;
import conclave.admin.keys.KeyUsers;
import conclave.admin.security.SecurityFinding;
import conclave.admin.security.StoredWithdrawals;
import conclave.client.ConclaveClient;
import conclave.client.RefusedException;
import conclave.launch.LaunchException;
import conclave.launch.secure.EnsembleDescription.Standing;
import conclave.protocol.MembershipText;
import conclave.protocol.ShellWords;
import conclave.protocol.security.Withdrawals;
import conclave.report.PortFinding.Level;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares an ensemble with the withdrawals in the operator's folder, which a restore loses. */
public final class FolderComparison {
  private static final String APPLY = "run \"conclave cert revoke --apply\"";

  private final OperatorFolder folder;
  private final Target target;
  private final ConclaveClient client;
  private final EnsembleReport ensemble;
  private final List<SecurityFinding> findings = new ArrayList<>();

  private FolderComparison(
      OperatorFolder folder, Target target, ConclaveClient client, EnsembleReport ensemble) {
    this.folder = folder;
    this.target = target;
    this.client = client;
    this.ensemble = ensemble;
  }

  /** Returns no findings unless the profile is in an operator's folder. Blocks. */
  public static List<SecurityFinding> findings(
      Path profile, Target target, ConclaveClient client, EnsembleReport ensemble) {
    try {
      OperatorFolder folder = OperatorFolder.open(profile.toAbsolutePath().resolveSibling(""));
      return new FolderComparison(folder, target, client, ensemble).compare();
    } catch (LaunchException noFolder) {
      return List.of();
    } catch (IOException | RefusedException | KeyException e) {
      return List.of(
          SecurityFinding.general(
              Level.UNKNOWN,
              "",
              "the withdrawals weren't compared: " + e.getMessage(),
              "use admin.profile, as the folder's owner"));
    }
  }

  private List<SecurityFinding> compare() throws IOException {
    Withdrawals wanted = new FolderWithdrawals(folder).list();
    Withdrawals stored = new StoredWithdrawals(client).read();
    comparePasswords(wanted, stored);
    for (Issued issued : folder.issued()) {
      compareKeys(issued, wanted, stored);
      if (!issued.isRevoked()) {
        compareFormerGrants(issued);
      }
    }
    findRemovedMembers();
    return findings;
  }

  private void comparePasswords(Withdrawals wanted, Withdrawals stored) throws IOException {
    if (!wanted.beyond(stored).passwords().isEmpty()) {
      add(
          Level.EXPOSED,
          "the ensemble doesn't know that a password of the administrator is withdrawn",
          APPLY);
    } else if (!wanted.passwords().isEmpty()) {
      String own = folder.register().settings().superDigest();
      for (SuperDigests.OfMember member : SuperDigests.ask(target, ensemble)) {
        if (!List.of("", own).contains(member.digest())
            && !stored.passwords().contains(member.digest())) {
          add(
              Level.WARNING,
              member.address() + " has a superDigest that is neither this folder's nor withdrawn",
              "run \"conclave cert revoke admin --replace\"");
        }
      }
    }
  }

  private void compareKeys(Issued issued, Withdrawals wanted, Withdrawals stored) {
    String name = FolderWithdrawals.namesOf(issued).get(0);
    Optional<String> gap = StoredWithdrawals.gap(ensemble);
    boolean hasEndedAccess = issued.isRevoked() && issued.kind() == Issued.Kind.CLIENT;
    if (wanted.firstValid(name) > stored.firstValid(name)) {
      add(
          Level.EXPOSED,
          "the ensemble doesn't know that a key of " + issued.name() + " is withdrawn",
          APPLY);
    } else if (!issued.isRevoked() && stored.firstValid(name) > issued.generation()) {
      add(
          Level.WARNING,
          "the ensemble refuses this folder's key of " + issued.name(),
          "use the latest copy of the folder, or run \"conclave cert rewrite --all\"");
    } else if (hasEndedAccess && !namedAt(issued, issued.paths()).isEmpty()) {
      add(
          gap.isPresent() ? Level.EXPOSED : Level.WARNING,
          issued.name() + " is withdrawn, but ACLs name it again",
          APPLY);
    } else if (!hasEndedAccess && wanted.firstValid(name) > 0 && gap.isPresent()) {
      add(
          Level.EXPOSED,
          "a withdrawn key of " + issued.name() + " may still work: " + gap.get(),
          StoredWithdrawals.cure(ensemble));
    }
  }

  private void compareFormerGrants(Issued application) throws IOException {
    FormerGrants former = FormerGrants.of(folder, application);
    List<String> regained = new ArrayList<>(namedAt(application, former.paths()));
    if (!former.prefixes().isEmpty()) {
      regained.addAll(former.prefixesInForce(new KeyUsers(KeyClient.of(target)), application));
    }
    for (String grant : regained) {
      add(Level.EXPOSED, application.name() + " has " + grant + " again", APPLY);
    }
  }

  private void findRemovedMembers() throws IOException {
    MembershipText config = ensemble.probe().config();
    if (config == null) {
      return;
    }
    EnsembleDescription hosts = folder.description().withMembers(config.members().values());
    for (Issued each : folder.issued()) {
      if (!each.isRevoked()
          && each.expiry().isAfter(Instant.now())
          && hosts.has(each.name(), Standing.REMOVED)) {
        add(
            Level.WARNING,
            each.name() + " is no member, but its certificate can read all data",
            "run \"conclave cert revoke " + ShellWords.quoted(each.name()) + "\"");
      }
    }
  }

  /** Returns those of the paths whose ACLs name the application. */
  private List<String> namedAt(Issued application, List<String> paths) {
    SubtreeAccess access = new SubtreeAccess(client.blocking(), application.name());
    return paths.stream()
        .filter(path ->
            client.blocking().await(client.getAcl(path)).value().orElse(List.of()).stream()
                .anyMatch(access::isOwn))
        .toList();
  }

  private void add(Level level, String text, String cure) {
    findings.add(SecurityFinding.general(level, "", text, cure));
  }
}
