package conclave.launch.container;

import conclave.consensus.members.FoundingRule;
import conclave.launch.container.PodState.Standing;
import java.util.List;

/**
 * Decides how a pod starts its server. It is a function without I/O.
 *
 * @param reason why the pod waits; else empty
 */
record StartPlan(Action action, String reason) {
  enum Action {
    /** Start with the stored members. */
    RESUME,
    /** Start without a vote, and get the members from the other pods. */
    JOIN,
    /** Move the data aside, and join. */
    REPLACE,
    /** Become the only voter of a new ensemble, which is empty or restored from a backup. */
    FOUND,
    /** Become the only voter, with the data that the volume has. */
    ADOPT,
    /** Become the only voter, with the volume's data under a new ensemble id. */
    RECOVER,
    /** Start no server, and ask the other pods again. */
    WAIT
  }

  static StartPlan of(PodSurvey survey) {
    Pod.Recovery recovery = survey.pod().recovery();
    return recovery != null && survey.pod().givesUp(survey.own().ensembleId())
        ? withRecovery(survey, recovery)
        : byVolume(survey);
  }

  private static StartPlan start(Action action) {
    return new StartPlan(action, "");
  }

  private static StartPlan await(String reason) {
    return new StartPlan(Action.WAIT, reason);
  }

  private static StartPlan byVolume(PodSurvey survey) {
    return switch (survey.own().standing()) {
      case MEMBER, INCOMPLETE -> start(Action.RESUME);
      case EMPTY, SET_ASIDE -> withoutData(survey);
      case UNCONFIGURED -> withoutMembers(survey);
      case NON_MEMBER, MOVED -> withoutSeat(survey);
    };
  }

  private static StartPlan withoutData(PodSurvey survey) {
    List<String> outdated = survey.names(each -> !each.electorates().isEmpty());
    if (!outdated.isEmpty() && survey.all().values().stream().noneMatch(PodState::hasData)) {
      // Otherwise the restarting pods would learn those members from each other, again and again.
      return await(
          "No pod that answers has data, but %s know the members of an ensemble. Start the pods that don't answer; if all answer, they begin without data."
              .formatted(outdated));
    }
    // Beside data, the server itself waits for a leader.
    if (survey.pod().id() > 1
        || survey.anyOther(each -> each.hasLeader() || each.standing() == Standing.MEMBER)) {
      return start(Action.JOIN);
    }
    if (survey.own().hasData()) {
      return awaitLeader(
          survey, "This volume has only files that were moved aside, and founds no ensemble.");
    }
    // A server would pass the members of a lost ensemble on to the new one.
    List<String> used = survey.names(each -> each.hasData() || !each.electorates().isEmpty());
    if (mayBegin(survey, used)) {
      return start(Action.FOUND);
    }
    return used.isEmpty()
        ? awaitAnswers(survey)
        : awaitLeader(
            survey,
            "This volume is empty, but "
                + used
                + " have data, or know the members of an ensemble.");
  }

  /**
   * Whether this pod may become the only voter. Its server will list no other pod, so it can't
   * apply the rule itself.
   */
  private static boolean mayBegin(PodSurvey survey, List<String> withOtherData) {
    return FoundingRule.AFTER_ALL_ANSWERS.permits(
        !withOtherData.isEmpty(), survey.silent().isEmpty(), true);
  }

  private static StartPlan withoutMembers(PodSurvey survey) {
    // The server refuses a leader with other data, and then keeps its files.
    if (survey.anyOther(
        each ->
            each.hasLeader()
                || each.standing() == Standing.MEMBER && survey.isOfOwnEnsemble(each))) {
      return start(Action.JOIN);
    }
    String id = survey.own().ensembleId();
    List<String> foreign =
        survey.names(each ->
            each.standing() == Standing.UNCONFIGURED
                ? !id.isEmpty() && !each.ensembleId().isEmpty() && !each.ensembleId().equals(id)
                : each.hasData());
    if (!mayBegin(survey, foreign)) {
      return !survey.silent().isEmpty()
          ? awaitAnswers(survey)
          : awaitLeader(
              survey,
              "This volume has data without members, and %s have other data. Delete the claims whose data doesn't count."
                  .formatted(foreign));
    }
    int latest = survey.latest(PodState::hasData).orElseThrow();
    return latest == survey.pod().id()
        ? start(Action.ADOPT)
        : await(survey.pod().name(latest) + " has the latest data, and begins the ensemble.");
  }

  /** With their data, removed members could elect a leader by an outdated configuration. */
  private static StartPlan withoutSeat(PodSurvey survey) {
    PodState own = survey.own();
    if (own.standing() == Standing.NON_MEMBER && survey.anyOther(each -> needs(each, survey))) {
      return start(Action.JOIN);
    }
    if (survey.anyOther(
        each -> each.hasLeader() && (survey.isOfOwnEnsemble(each) || own.lastZxid() == 0))) {
      return start(Action.REPLACE);
    }
    String cause =
        own.standing() == Standing.MOVED
            ? "This volume was a member under another name or namespace, and doesn't contact those members."
            : "This volume has data, but belongs to no member.";
    List<String> serving = survey.names(PodState::hasLeader);
    return serving.isEmpty()
        ? awaitLeader(survey, cause)
        : await(
            "%s %s serve another ensemble than its own, %s. To give up its data, delete its claim and its pod."
                .formatted(cause, serving, own.ensembleId()));
  }

  /** Whether a member has proposed or stored a vote for this pod, which this pod has missed. */
  private static boolean needs(PodState other, PodSurvey survey) {
    return other.standing() == Standing.MEMBER
        && survey.isOfOwnEnsemble(other)
        && other.lastZxid() >= survey.own().lastZxid()
        && !other.electorates().isEmpty()
        && other.electorates().get(other.electorates().size() - 1).contains(survey.pod().id());
  }

  private static StartPlan withRecovery(PodSurvey survey, Pod.Recovery recovery) {
    PodState survivor = survey.others().get(recovery.survivor());
    if (survivor != null
        && survivor.hasLeader()
        && !survivor.ensembleId().isEmpty()
        && !survey.isOfOwnEnsemble(survivor)) {
      return start(Action.REPLACE);
    }
    boolean isAbsent = recovery.survivor() > Math.max(survey.pod().id(), survey.pod().replicas());
    if (survey.hasQuorum(recovery.ensembleId())) {
      return !survey.hasLeader(recovery.ensembleId())
              && !isAbsent
              && mayHaveRecovered(survey, recovery)
          ? await(
              "%s may have recovered this volume's ensemble, so the pod waits for it. To continue the old ensemble without that pod, remove the value recover, and delete the pods."
                  .formatted(survey.pod().name(recovery.survivor())))
          : byVolume(survey);
    }
    if (survivor == null ? isAbsent : !survivor.hasData()) {
      return awaitLeader(
          survey,
          "The value recover can't work, because %s has no data or doesn't exist."
              .formatted(survey.pod().name(recovery.survivor())));
    }
    if (recovery.survivor() != survey.pod().id()) {
      return await(
          "The value recover gives up this volume's ensemble. The pod waits until %s leads the new one."
              .formatted(survey.pod().name(recovery.survivor())));
    }
    // A member that doesn't report its id may have the same one, and complete a quorum.
    List<String> foreign =
        survey.names(each ->
            !survey.isOfOwnEnsemble(each)
                && (!each.ensembleId().isEmpty()
                    || each.hasLeader()
                    || each.standing() == Standing.MEMBER));
    if (mayBegin(survey, foreign)) {
      return start(Action.RECOVER);
    }
    return foreign.isEmpty()
        ? awaitAnswers(survey)
        : await(
            "The value recover names this pod, but %s have another ensemble's data. Delete the claims whose data doesn't count."
                .formatted(foreign));
  }

  /** Old volumes can be a quorum again, and their servers find only a successor that runs. */
  private static boolean mayHaveRecovered(PodSurvey survey, Pod.Recovery recovery) {
    PodState survivor = survey.all().get(recovery.survivor());
    return survivor == null
        || survivor.standing() == Standing.MEMBER && !survey.isOfOwnEnsemble(survivor);
  }

  private static StartPlan awaitAnswers(PodSurvey survey) {
    return await(
        "All other pods must report whether they have data. No answer from "
            + survey.silent()
            + ". If replicaCount was lowered meanwhile, delete this pod.");
  }

  private static StartPlan awaitLeader(PodSurvey survey, String cause) {
    return await(cause + " " + survey.lostMajority().orElse("The pod waits for a leader."));
  }
}
