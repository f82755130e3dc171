package conclave.launch.secure;

import conclave.admin.EnsembleReport;
import conclave.admin.security.SecurityFinding;
import conclave.admin.security.SecurityFinding.Level;
import conclave.admin.security.StoredWithdrawals;
import conclave.client.ConclaveClient;
import conclave.client.RefusedException;
import conclave.launch.LaunchException;
import conclave.protocol.security.Withdrawals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Compares an ensemble with the withdrawals in the operator's folder, which a restore loses.
 *
 * @param profile the folder is its directory
 */
public record FolderComparison(Path profile) {
  private static final String APPLY = "run \"conclave cert revoke --apply\"";

  /** Returns no findings unless the profile is in an operator's folder. Blocks. */
  public List<SecurityFinding> findings(ConclaveClient client, EnsembleReport ensemble) {
    try {
      return compare(
          OperatorFolder.open(profile.toAbsolutePath().resolveSibling("")), client, ensemble);
    } catch (LaunchException noFolder) {
      return List.of();
    } catch (IOException | RefusedException e) {
      return List.of(
          SecurityFinding.general(
              Level.UNKNOWN,
              "",
              "the withdrawals weren't compared: " + e.getMessage(),
              "use admin.profile, as the folder's owner"));
    }
  }

  private static List<SecurityFinding> compare(
      OperatorFolder folder, ConclaveClient client, EnsembleReport ensemble) throws IOException {
    Withdrawals wanted = new FolderWithdrawals(folder).list();
    if (wanted.isEmpty()) {
      return List.of();
    }
    Withdrawals missing = wanted.beyond(new StoredWithdrawals(client).read());
    List<SecurityFinding> findings = new ArrayList<>();
    if (!missing.passwords().isEmpty()) {
      findings.add(
          exposed(
              "the ensemble doesn't know that a password of the administrator is withdrawn",
              APPLY));
    }
    Optional<String> gap = StoredWithdrawals.gap(ensemble);
    for (Issued issued : folder.issued()) {
      String name = FolderWithdrawals.namesOf(issued).get(0);
      boolean hasEndedAccess = issued.isRevoked() && issued.kind() == Issued.Kind.CLIENT;
      if (missing.firstValid(name) > 0) {
        findings.add(
            exposed(
                "the ensemble doesn't know that a key of " + issued.name() + " is withdrawn",
                APPLY));
      } else if (hasEndedAccess && isInAcls(issued, client)) {
        findings.add(
            SecurityFinding.general(
                gap.isPresent() ? Level.EXPOSED : Level.WARNING,
                "",
                issued.name() + " is withdrawn, but ACLs name it again",
                APPLY));
      } else if (!hasEndedAccess && wanted.firstValid(name) > 0 && gap.isPresent()) {
        findings.add(
            exposed(
                "a withdrawn key of " + issued.name() + " still works: " + gap.get(),
                "upgrade all members"));
      }
    }
    return findings;
  }

  private static boolean isInAcls(Issued application, ConclaveClient client) {
    SubtreeAccess access = new SubtreeAccess(client.blocking(), application.name());
    return application.paths().stream()
        .anyMatch(
            path ->
                client.blocking().await(client.getAcl(path)).value().orElse(List.of()).stream()
                    .anyMatch(access::isOwn));
  }

  private static SecurityFinding exposed(String text, String cure) {
    return SecurityFinding.general(Level.EXPOSED, "", text, cure);
  }
}
