package conclave.launch.secure;

import conclave.admin.MemberChanges;
import conclave.admin.connection.Target;
import conclave.admin.member.QueriedServer;
import conclave.admin.member.StateQuery;
import conclave.admin.security.StoredWithdrawals;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.launch.LaunchException;
import conclave.launch.secure.EnsembleDescription.Standing;
import conclave.protocol.EnsembleMember;
import conclave.protocol.ShellWords;
import conclave.protocol.security.Withdrawals;
import conclave.protocol.status.MemberState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The members as the ensemble lists them, or as the operator's folder does if it doesn't answer.
 *
 * @param isConfirmed whether the ensemble has answered
 * @param servers the connection string for new profiles
 * @param answer has no members if the ensemble hasn't answered
 */
public record CurrentMembers(
    EnsembleDescription ensemble, boolean isConfirmed, String servers, Answer answer) {

  /**
   * @param states of the serving members that know {@code protect.sessions}
   */
  record Answer(
      Collection<EnsembleMember> members, Withdrawals withdrawals, List<MemberState> states) {
    static final Answer NONE = new Answer(List.of(), Withdrawals.NONE, List.of());
  }

  /**
   * Asks the ensemble, and warns if it doesn't answer. Stores only what new keys and files need.
   */
  public static CurrentMembers ask(OperatorFolder folder, CommandContext context)
      throws IOException {
    CurrentMembers members = find(folder, context);
    // Otherwise an outdated copy of the folder would issue keys that the ensemble refuses.
    new FolderWithdrawals(folder).learn(members.answer.withdrawals());
    List<MemberState> states = members.answer.states();
    if (!states.isEmpty()) {
      folder.protectSessions(
          states.stream().anyMatch(state -> state.protects(MemberState.Protected.SESSIONS)));
    }
    return members;
  }

  private static CurrentMembers find(OperatorFolder folder, CommandContext context)
      throws IOException {
    EnsembleDescription known = folder.description();
    String chosen = "";
    try {
      Target target = context.target(folder);
      // Other servers are the operator's choice, such as a balancer or a forwarded port.
      boolean followsMembers =
          !context.namesServers()
              && !target.servers().contains("/")
              && !context.listed(target).isEmpty()
              && context.listed(target).stream().allMatch(known::isClientPort);
      chosen = followsMembers ? "" : target.servers();
      Answer answer = followsMembers ? askKnown(context, target, known) : askAt(context, target);
      Collection<EnsembleMember> members = answer.members();
      return of(
          members.isEmpty() ? known : known.withMembers(members),
          !members.isEmpty(),
          chosen,
          answer);
    } catch (LaunchException e) {
      warnOfSilence(context, known, e.text().replaceFirst(" Start a server .*", ""));
    } catch (ConclaveException e) {
      warnOfSilence(context, known, e.getMessage() + ".");
    }
    return of(known, false, chosen, Answer.NONE);
  }

  private static CurrentMembers of(
      EnsembleDescription ensemble, boolean isConfirmed, String chosen, Answer answer) {
    return new CurrentMembers(
        ensemble, isConfirmed, chosen.isEmpty() ? ensemble.servers() : chosen, answer);
  }

  /** Joining servers may have replaced all members that the folder knows. */
  private static Answer askKnown(CommandContext context, Target target, EnsembleDescription known)
      throws LaunchException {
    try {
      return askAt(context, target.at(known.servers()));
    } catch (LaunchException e) {
      List<Site> joining = known.sites(Standing.JOINING);
      if (!joining.isEmpty()) {
        try {
          return askAt(context, target.at(EnsembleDescription.servers(joining)));
        } catch (LaunchException alsoSilent) {
          e.addSuppressed(alsoSilent);
        }
      }
      throw e;
    }
  }

  private static Answer askAt(CommandContext context, Target target) throws LaunchException {
    try (ConclaveClient client = context.connect(target)) {
      return new Answer(
          new MemberChanges(client, target, step -> {}).config().members().values(),
          new StoredWithdrawals(client).readIfPermitted(),
          new StateQuery(target, target.options().connectTimeoutMs())
              .askAll(target.listed()).stream()
                  .filter(QueriedServer::isServing)
                  .map(QueriedServer::state)
                  .filter(state -> state.enforcement() != MemberState.Enforcement.NONE)
                  .toList());
    }
  }

  private static void warnOfSilence(
      CommandContext context, EnsembleDescription known, String reason) {
    context.warn(
        "The ensemble doesn't answer, so the members are those in this folder: %s. %s"
            .formatted(
                known.members().isEmpty()
                    ? "none"
                    : known.present().stream().map(Site::name).collect(Collectors.joining(", ")),
                reason));
  }

  /** Returns the certificates with these names. Fails if the ensemble refuses all of a name. */
  public List<Issued> named(OperatorFolder folder, List<String> names)
      throws LaunchException, IOException {
    List<Issued> named = new ArrayList<>();
    for (String name : names) {
      Issued issued = folder.require(name);
      OperatorFolder.requireValid(hasEnded(issued) ? issued.revoked() : issued);
      named.add(issued);
    }
    return named;
  }

  /** Whether another copy of the folder has withdrawn the name. */
  private boolean hasEnded(Issued issued) {
    Withdrawals.Entry entry =
        answer.withdrawals().certificates().get(FolderWithdrawals.namesOf(issued).get(0));
    return entry != null && !entry.isReplaced() && entry.firstValid() > issued.generation();
  }

  /** Stores the ensemble's answer in the folder. */
  public void record(OperatorFolder folder) throws IOException {
    if (isConfirmed) {
      folder.describe(ensemble);
    }
  }

  /** Returns the target with the servers for new profiles. */
  public Target at(Target target) {
    return target.at(servers).withEtcd(target.etcd());
  }

  /** Whether the certificate is neither withdrawn nor for a host outside the ensemble. */
  boolean isInUse(Issued issued) {
    return !issued.isRevoked()
        && !hasEnded(issued)
        && !ensemble.has(issued.name(), Standing.REMOVED)
        && !(isConfirmed && ensemble.has(issued.name(), Standing.JOINING));
  }

  /** Returns the certificates in use, and says what to do about those of other hosts. */
  public List<Issued> inUse(List<Issued> all, String directoryOption, Consumer<String> warnings) {
    for (Issued each : all) {
      if (!each.isRevoked() && hasEnded(each)) {
        warnings.accept(
            "%s is left out, because the ensemble has withdrawn it.".formatted(each.name()));
      } else if (!each.isRevoked() && !isInUse(each)) {
        warnings.accept(
            "%s is left out, because it isn't a member. %s"
                .formatted(each.name(), advice(each, directoryOption)));
      }
    }
    return all.stream().filter(this::isInUse).toList();
  }

  /** Says what to do about the certificates of removed members. */
  public static void warnOfRemoved(
      OperatorFolder folder, String directoryOption, Consumer<String> warnings) throws IOException {
    EnsembleDescription ensemble = folder.description();
    for (Issued each : folder.issued()) {
      if (!each.isRevoked() && ensemble.has(each.name(), Standing.REMOVED)) {
        warnings.accept(
            "%s isn't a member. %s".formatted(each.name(), advice(each, directoryOption)));
      }
    }
  }

  private static String advice(Issued member, String directoryOption) {
    return "Its certificate can read all data. Unless you are adding it, run: conclave cert revoke "
        + ShellWords.quoted(member.name())
        + directoryOption;
  }
}
