package conclave.launch.recover;

import conclave.admin.member.QueriedServer;
import conclave.consensus.Membership;
import conclave.keyspace.Keyspace;
import conclave.launch.LaunchException;
import conclave.protocol.EnsembleMember;
import conclave.protocol.MembershipText;
import conclave.protocol.ShellWords;
import conclave.protocol.Zxid;
import conclave.replica.members.LaterList;
import conclave.server.loop.Tokens;
import conclave.server.members.StoredMembers;
import conclave.state.Lineage;
import conclave.state.Margins;
import conclave.state.NewEnsemble;
import conclave.state.StateMachine;
import conclave.storage.FileNames;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.marks.MemberFiles;
import conclave.storage.recovery.MajorityRecovery;
import conclave.storage.recovery.Successor;
import conclave.storage.recovery.SurvivingData;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Compares the survivors, and makes the local server the first member of a new ensemble. */
public record Founding(LocalMember local, MemberFinder finder, Dialog dialog, Choices choices) {
  /**
   * What the operator has decided.
   *
   * @param source the server whose data counts; null for the latest
   * @param members null to derive them from the survivors
   * @param margins the least ones; the clock usually gives more
   * @param isAtStart whether a starting server recovers itself, which gives up all other members
   * @param raisesRevision whether the margin also applies to data that has never had keys
   */
  public record Choices(
      Set<Long> stopped,
      @Nullable Long source,
      @Nullable Membership members,
      boolean keepsLost,
      Margins margins,
      boolean isAtStart,
      boolean raisesRevision) {
    public Choices(
        Set<Long> stopped,
        @Nullable Long source,
        @Nullable Membership members,
        boolean keepsLost,
        Margins margins,
        boolean isAtStart) {
      this(stopped, source, members, keepsLost, margins, isAtStart, false);
    }
  }

  /** The files of another survivor, which are only read. */
  public record Directory(long id, StorageOptions options) {}

  /** Makes a starting server the only member, with its own data. A sole voter stays unchanged. */
  public static void alone(LocalMember local, MemberFinder finder, Dialog dialog)
      throws LaunchException, IOException {
    local.requireLocked();
    Survey own = new Survey(local.id, local.members.read(), List.of());
    Membership members =
        new Membership(new MembershipText(0, new TreeMap<>(Map.of(local.id, own.selfAsVoter()))));
    Founding founding =
        new Founding(
            local,
            finder,
            dialog,
            new Choices(Set.of(), local.id, members, false, Margins.LEAST, true));
    if (!own.unreachableVoters().isEmpty()
        || founding.files().isUnfinished()
        || founding.awaitsSecondVoter(own)) {
      founding.run(List.of());
    } else {
      dialog.print("This member is the only voter, so nothing is changed. Remove the flag.");
    }
  }

  /** etcd's clients see such an observer as a voter. */
  private boolean awaitsSecondVoter(Survey own) throws IOException {
    List<Long> others =
        Survey.membersOf(own.configurations()).stream()
            .map(EnsembleMember::serverId)
            .filter(id -> id != local.id)
            .toList();
    if (others.isEmpty()) {
      return false;
    }
    Keyspace keys = Survivor.load(local.options).state().keys().keyspace();
    return others.stream().anyMatch(id -> StoredMembers.awaitsVote(keys, id));
  }

  public void run(List<Directory> directories) throws LaunchException, IOException {
    List<Survivor> stored = new ArrayList<>();
    if (local.isLocked()) {
      stored.add(Survivor.read(local.id, local.options));
      JoinToken earlier = earlierRun(stored.get(0));
      if (earlier != null) {
        repeat(earlier);
        return;
      }
    }
    for (Directory directory : directories) {
      stored.add(Survivor.read(directory.id(), directory.options()));
    }
    Survey survey = survey(stored);
    dialog.print("Survivors:");
    survey.survivors().forEach(each -> dialog.print("  " + each.text()));
    checkIsNeeded(survey);
    Survivor source = survey.choose(choices.source());
    checkLaterLists(survey);
    printLosses(survey, source);
    if (source.id() == local.id || !source.isRunning()) {
      local.requireLocked();
    }
    Survivor.Stored files = source.files();
    if (files == null) {
      throw Refusals.of(
          "Stop server %s and run this command there, while the other survivors run. Or name a clone of its directory here, or give up its later data with --use %s."
              .formatted(source.id(), local.id));
    }
    if (!choices.isAtStart()) {
      survey.checkStopped(choices.stopped());
    }
    found(survey, files, source.lastZxid(), stored);
  }

  private MajorityRecovery files() {
    return new MajorityRecovery(new RealDisk(), local.options);
  }

  /**
   * Returns the token of a run that has installed this data, unless the ensemble has had a leader.
   */
  private @Nullable JoinToken earlierRun(Survivor own) throws LaunchException, IOException {
    String[] plan = Objects.requireNonNullElse(files().lastPlan(), "").split(" ", 2);
    if (plan.length < 2) {
      return null;
    }
    JoinToken token = JoinToken.parse(plan[0], plan[1]);
    boolean isUnused =
        token.covers(own.ensembleId(), own.lastZxid()) && own.highestEpoch() == token.epoch();
    Membership wanted = choices.members();
    boolean hasOtherMembers =
        wanted != null && !StoredMembers.lines(wanted).equals(StoredMembers.lines(token.members()));
    return isUnused && !hasOtherMembers ? token : null;
  }

  private void repeat(JoinToken token) throws IOException {
    dialog.print(
        "An earlier run has recovered this server's data, with the ensemble id "
            + token.ensembleId()
            + ".");
    dialog.printMembers(token.members());
    if (!files().isUnfinished()) {
      printNextSteps(token);
    } else if (dialog.dryRun()) {
      dialog.print("It was interrupted. Repeat it without --dry-run.");
    } else {
      finish(token);
    }
  }

  /** Adds the running servers, and refuses if one has a quorum or may have one. */
  private Survey survey(List<Survivor> stored) throws LaunchException, IOException {
    List<Membership> configurations = configurations(stored);
    List<EnsembleMember> members = Survey.membersOf(configurations);
    List<Survivor> all = new ArrayList<>(stored);
    Set<Long> answered = new HashSet<>();
    for (MemberFinder.Answer answer : finder.ask(members)) {
      QueriedServer status = answer.status();
      if (answer.hasQuorum()) {
        throw Refusals.of(
            "%s has a quorum (its role is %s), so no majority is lost. If this server can't join, see `conclave status`."
                .formatted(status.address(), status.state().role().word()));
      }
      Long id = answer.id();
      if (id != null && answered.add(id)) {
        all.add(id == local.id && !local.isLocked() ? 0 : all.size(), Survivor.running(id, status));
      }
    }
    if (answered.add(local.id)) {
      local.requireLocked();
    }
    List<Long> silent =
        finder.listening(
            members.stream().filter(each -> !answered.contains(each.serverId())).toList());
    if (choices.isAtStart()) {
      checkAreNoQuorum(configurations, silent, answered);
    } else if (!silent.isEmpty()) {
      throw Refusals.of(
          "The servers %s may have a quorum: their election ports are open, but no client port has reported their state. Name their client ports as ID=HOST:PORT, check TLS with `conclave status`, or stop them. With a list of names for clients, they may need ssl.quorum.allowedNames."
              .formatted(silent));
    }
    return new Survey(local.id, configurations, all);
  }

  /** A start can't be given the client ports of members that haven't answered. */
  private void checkAreNoQuorum(
      List<Membership> configurations, List<Long> silent, Set<Long> answered)
      throws LaunchException {
    LongPredicate runs = id -> id != local.id && (silent.contains(id) || answered.contains(id));
    if (!silent.isEmpty()
        && configurations.stream().anyMatch(each -> each.quorum().isQuorum(runs))) {
      throw Refusals.of(
          "The members %s are running, and may have a quorum. Stop them.".formatted(silent));
    }
  }

  /** Another survivor's data may have a reconfiguration that this server has missed. */
  private List<Membership> configurations(List<Survivor> stored) throws IOException {
    List<Membership> all = new ArrayList<>(local.members.read());
    for (Survivor each : stored) {
      Membership inTree = Objects.requireNonNull(each.files()).members();
      if (local.config.ensemble().reconfigEnabled()
          && inTree != null
          && inTree.version() > all.get(0).version()) {
        all.add(inTree);
      }
    }
    return all;
  }

  private void checkIsNeeded(Survey survey) throws LaunchException, IOException {
    if (survey.isQuorum(each -> each.isRunning() && survey.mayVote(each))) {
      throw Refusals.of(
          "The running voters are a quorum, and may elect a leader at any time. If they don't, their logs say why. To recover nevertheless, stop them.");
    }
    boolean isPlain =
        choices.members() == null
            && choices.source() == null
            && survey.survivors().size() == 1
            && !files().isUnfinished();
    if (isPlain && survey.isQuorum(survey::mayVote)) {
      throw Refusals.of("This server is a quorum by itself. Start it.");
    }
  }

  /** A member that was added without this server isn't asked, and may have later data. */
  private void checkLaterLists(Survey survey) throws LaunchException {
    List<LaterList> claims =
        LaterList.read(
                new MemberFiles(new RealDisk(), local.options.snapshotDirectory()).laterLists())
            .stream()
            .filter(each ->
                !each.isCoveredBy(survey.configurations().get(0))
                    && !survey.hasSurvived(each.sid()))
            .toList();
    String advice = LaterList.advice(claims, local.config.ensemble().reconfigEnabled());
    // For a listed voter, the operator's --stopped counts, because any host can claim its id.
    boolean hasUnlisted =
        claims.stream().anyMatch(each -> !survey.configurations().get(0).isVoter(each.sid()));
    if (hasUnlisted && (choices.isAtStart() || choices.source() == null)) {
      String consent =
          choices.isAtStart()
              ? "by deleting " + local.options.snapshotDirectory().resolve(FileNames.LATER_LISTS)
              : "with --use " + local.id;
      throw Refusals.of(
          advice
              + " If that machine isn't yours, or is lost for good, give up its data %s."
                  .formatted(consent));
    }
    if (!claims.isEmpty()) {
      dialog.print(advice);
    }
    claims.forEach(each ->
        dialog.print(
            "Server %s at %s has reported a later list of members. Its later data WILL BE LOST."
                .formatted(each.sid(), each.address())));
  }

  private void printLosses(Survey survey, Survivor source) throws IOException {
    String zxid = Zxid.hex(source.lastZxid());
    dialog.print(
        (choices.source() == null ? "The latest" : "The chosen")
            + " data is that of "
            + source.name()
            + ".");
    survey.survivors().stream()
        .filter(each -> Survey.isLater(each, source))
        .forEach(each -> dialog.print("The later data of " + each.name() + " WILL BE LOST."));
    dialog.print(
        choices.source() == null && survey.hasAllCommits()
            ? "Every quorum includes a survivor, so no acknowledged write is lost, unless a directory is an outdated clone."
            : "Writes that were acknowledged after zxid " + zxid + " MAY BE LOST.");
    Survivor.Stored files = source.files();
    if (files != null) {
      dialog.print(
          LastTransaction.describe(files.options(), source.lastZxid(), files.lastChange()));
    }
    if (!choices.isAtStart() && !survey.hasAllCommits()) {
      printOtherSources(survey);
    }
    if (choices.source() != null || !survey.hasAllCommits()) {
      LostWithdrawals.warning(local.config).ifPresent(dialog::print);
    }
    if (survey.isQuorum(survey::mayVote)) {
      dialog.print(
          "The survivors are a quorum. Starting them may be enough, and keeps the sessions.");
    }
  }

  /** Names the places that may have the writes that the survivors lack. */
  private void printOtherSources(Survey survey) {
    dialog.print("If `conclave backup list` shows a later zxid, restore that backup instead.");
    List<Long> observers = survey.absentObservers();
    if (!observers.isEmpty()) {
      dialog.print(
          "The observers %s are unreachable, and may have later data. Start them, or name their directories."
              .formatted(observers));
    }
    if (local.config.ensemble().reconfigEnabled()) {
      dialog.print(
          "Members that were added while this server was down are unknown here, and have later data. If there are any, don't recover: start them and this server, and read its log.");
    }
  }

  private void found(Survey survey, Survivor.Stored source, long sourceZxid, List<Survivor> stored)
      throws LaunchException, IOException {
    Membership members =
        choices.members() != null
            ? choices.members()
            : survey.remainingMembers(choices.stopped(), choices.keepsLost());
    List<Long> electors = JoinToken.electors(members, local.id, survey::hasSurvived);
    local.checkCanStore(members);
    Successor successor = successor(survey, source);
    StateMachine state = successor.state();
    JoinToken token =
        new JoinToken(
            Lineage.format(state.lineage().ensembleId()),
            Zxid.epoch(state.lastAppliedZxid()),
            sourceZxid,
            electors,
            members);
    printPlan(state, token);
    boolean getsFirstRevision = source.revision() == 0 && NewEnsemble.revisionOf(state) > 0;
    NumberWarnings.of(source.lastChange(), getsFirstRevision && !choices.isAtStart())
        .forEach(dialog::print);
    int votersBefore = survey.configurations().get(0).voters().size();
    if (choices.members() == null && members.voters().size() > votersBefore) {
      dialog.print(
          "Warning: this server becomes a voter, so there are %s voters instead of %s. To choose the voters, use --members."
              .formatted(members.voters().size(), votersBefore));
    }
    if (dialog.confirm("Make this server the first member of a new ensemble?")) {
      if (!dialog.yes()) {
        checkUnchanged(survey, survey(stored));
      }
      dialog.printKept(files().install(successor, token.text() + " " + token.membersText()));
      finish(token);
    }
  }

  /** Servers may have returned while the question was open. */
  private static void checkUnchanged(Survey before, Survey now) throws LaunchException {
    if (!before.survivors().containsAll(now.survivors())) {
      throw Refusals.of("The running servers have changed meanwhile. Repeat the command.");
    }
  }

  private Successor successor(Survey survey, Survivor.Stored source)
      throws LaunchException, IOException {
    long epoch = survey.survivors().stream().mapToLong(Survivor::highestEpoch).max().orElseThrow();
    long revision = survey.survivors().stream().mapToLong(Survivor::revision).max().orElseThrow();
    String refusal = choices.margins().refusal(epoch, revision);
    if (refusal != null) {
      throw Refusals.ofUsage(refusal);
    }
    SurvivingData data = Survivor.load(source.options());
    if (data.record().supersededBy() != 0) {
      dialog.print(
          "Warning: this ensemble was already recovered as %s. This recovery ends that ensemble, whose writes WILL BE LOST."
              .formatted(Lineage.format(data.record().supersededBy())));
    }
    return data.recoverAs(
        NewEnsemble.ofRecovery(
            epoch,
            Math.max(
                revision,
                choices.raisesRevision() ? 1 : local.config.ports().etcd().firstRevision()),
            data.record(),
            choices.margins(),
            Tokens.next(),
            System.currentTimeMillis()));
  }

  private void printPlan(StateMachine state, JoinToken token) {
    dialog.print(
        "Znodes: %s. Keys: %s. All sessions and their ephemerals end."
            .formatted(state.nodeCount(), state.keys().keyspace().keyCount()));
    long revision = NewEnsemble.revisionOf(state);
    dialog.print(
        "New ensemble id: %s. New epoch: %s.%s"
            .formatted(
                token.ensembleId(),
                token.epoch(),
                revision == 0 ? "" : " New revision: " + revision + "."));
    if (!state.lineage().exists()) {
      dialog.print(
          "An application's data in /zookeeper prevents an id, so old members are NOT refused.");
    }
    dialog.printMembers(token.members());
  }

  private void finish(JoinToken token) throws IOException {
    local.storeMembers(token, dialog);
    files().finish(token.epoch());
    printNextSteps(token);
  }

  private void printNextSteps(JoinToken token) {
    if (choices.isAtStart()) {
      dialog.print(
          "Recovered. Restart without the flag. Then empty the other members, and add them again.");
      return;
    }
    List<Long> others =
        token.members().config().members().keySet().stream().filter(id -> id != local.id).toList();
    if (others.isEmpty()) {
      dialog.print(
          "Recovered. Start this server. It is the only voter, so add members soon (docs/operate/members.md).");
      return;
    }
    dialog.print(
        "Recovered. Stop all other survivors, and start this server. Then run this on the servers "
            + others
            + ", each with its own zoo.cfg, and start them:");
    dialog.print(
        "  conclave recover zoo.cfg --join %s --members %s"
            .formatted(token.text(), ShellWords.quoted(token.membersText())));
    if (!token.electors().isEmpty()) {
      dialog.print(
          "The ensemble serves as soon as the servers "
              + token.electors()
              + " have joined. No other server can take their place in the first election.");
    }
  }
}
