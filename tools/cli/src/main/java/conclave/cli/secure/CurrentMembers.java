package conclave.cli.secure;

import static conclave.cli.secure.FolderCommand.shown;
import static conclave.cli.secure.FolderCommand.warn;

import conclave.admin.MemberChanges;
import conclave.admin.connection.Target;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.TargetOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.launch.secure.EnsembleDescription;
import conclave.launch.secure.EnsembleDescription.Standing;
import conclave.launch.secure.Issued;
import conclave.launch.secure.OperatorFolder;
import conclave.launch.secure.Site;
import conclave.protocol.EnsembleMember;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The members as the ensemble lists them, or as the operator's folder does if it doesn't answer.
 *
 * @param isConfirmed whether the ensemble has answered
 * @param servers the connection string for new profiles
 */
record CurrentMembers(EnsembleDescription ensemble, boolean isConfirmed, String servers) {
  /** Asks the ensemble, and warns if it doesn't answer. Writes nothing. */
  static CurrentMembers ask(OperatorFolder folder, TargetOptions connection) throws IOException {
    EnsembleDescription known = folder.description();
    String chosen = "";
    try {
      Target target = connection.targetWithProfile(folder.profile());
      // Other servers are the operator's choice, such as a balancer or a forwarded port.
      boolean followsMembers =
          connection.typedServers() == null
              && !target.servers().contains("/")
              && !TargetOptions.listed(target).isEmpty()
              && TargetOptions.listed(target).stream().allMatch(known::isClientPort);
      chosen = followsMembers ? "" : target.servers();
      Collection<EnsembleMember> members = followsMembers ? askKnown(target, known) : askAt(target);
      return of(members.isEmpty() ? known : known.withMembers(members), !members.isEmpty(), chosen);
    } catch (CommandFailure e) {
      warnOfSilence(known, e.text().replaceFirst(" Start a server .*", ""));
    } catch (ConclaveException e) {
      warnOfSilence(known, e.getMessage() + ".");
    }
    return of(known, false, chosen);
  }

  private static CurrentMembers of(
      EnsembleDescription ensemble, boolean isConfirmed, String chosen) {
    return new CurrentMembers(
        ensemble, isConfirmed, chosen.isEmpty() ? ensemble.servers() : chosen);
  }

  /** Joining servers may have replaced all members that the folder knows. */
  private static Collection<EnsembleMember> askKnown(Target target, EnsembleDescription known)
      throws CommandFailure {
    try {
      return askAt(target.at(known.servers()));
    } catch (CommandFailure e) {
      List<Site> joining = known.sites(Standing.JOINING);
      if (!joining.isEmpty()) {
        try {
          return askAt(target.at(EnsembleDescription.servers(joining)));
        } catch (CommandFailure alsoSilent) {
          e.addSuppressed(alsoSilent);
        }
      }
      throw e;
    }
  }

  private static Collection<EnsembleMember> askAt(Target target) throws CommandFailure {
    try (ConclaveClient client = TargetOptions.connect(target)) {
      return new MemberChanges(client, target, step -> {}).config().members().values();
    }
  }

  private static void warnOfSilence(EnsembleDescription known, String reason) {
    warn(
        "The ensemble doesn't answer, so the members are those in this folder: %s. %s"
            .formatted(
                known.members().isEmpty()
                    ? "none"
                    : known.present().stream().map(Site::name).collect(Collectors.joining(", ")),
                reason));
  }

  /** Stores the ensemble's answer in the folder. */
  void record(OperatorFolder folder) throws IOException {
    if (isConfirmed) {
      folder.describe(ensemble);
    }
  }

  /** Returns the target with the servers for new profiles. */
  Target at(Target target) {
    return target.at(servers).withEtcd(target.etcd());
  }

  /** Whether the certificate is neither withdrawn nor for a host outside the ensemble. */
  boolean isInUse(Issued issued) {
    return !issued.isRevoked()
        && !ensemble.has(issued.name(), Standing.REMOVED)
        && !(isConfirmed && ensemble.has(issued.name(), Standing.JOINING));
  }

  /** Returns the certificates in use, and says what to do about those of other hosts. */
  List<Issued> inUse(List<Issued> all, String directoryOption) {
    for (Issued each : all) {
      if (!each.isRevoked() && !isInUse(each)) {
        warn(
            "%s is left out, because it isn't a member. %s"
                .formatted(each.name(), advice(each, directoryOption)));
      }
    }
    return all.stream().filter(this::isInUse).toList();
  }

  /** Says what to do about the certificates of removed members. */
  static void warnOfRemoved(OperatorFolder folder, String directoryOption) throws IOException {
    EnsembleDescription ensemble = folder.description();
    for (Issued each : folder.issued()) {
      if (!each.isRevoked() && ensemble.has(each.name(), Standing.REMOVED)) {
        warn("%s isn't a member. %s".formatted(each.name(), advice(each, directoryOption)));
      }
    }
  }

  private static String advice(Issued member, String directoryOption) {
    return "Its certificate can read all data. Unless you are adding it, run: conclave cert revoke "
        + shown(member.name())
        + directoryOption;
  }
}
