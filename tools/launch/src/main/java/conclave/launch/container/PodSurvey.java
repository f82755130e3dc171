package conclave.launch.container;

import conclave.launch.container.PodState.Standing;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * What one pod knows of its release: the input of {@link StartPlan} and {@link RunPlan}.
 *
 * @param others by server id, those that have answered. A silent pod may have data
 */
record PodSurvey(Pod pod, PodState own, Map<Integer, PodState> others) {
  /** Returns the states of all pods that have answered, and this pod's, by ascending id. */
  Map<Integer, PodState> all() {
    Map<Integer, PodState> all = new TreeMap<>(others);
    all.put(pod.id(), own);
    return all;
  }

  /** Returns the names of the other pods that answer in this way. */
  List<String> names(Predicate<PodState> test) {
    return others.entrySet().stream()
        .filter(each -> test.test(each.getValue()))
        .map(each -> pod.name(each.getKey()))
        .sorted()
        .toList();
  }

  boolean anyOther(Predicate<PodState> test) {
    return others.values().stream().anyMatch(test);
  }

  List<String> silent() {
    return pod.others().stream().filter(id -> !others.containsKey(id)).map(pod::name).toList();
  }

  /** Returns the pods that a joining server asks for the members. */
  Set<Integer> contacts() {
    Set<Integer> ids = new TreeSet<>(pod.others());
    ids.addAll(others.keySet());
    return ids;
  }

  boolean isOfOwnEnsemble(PodState other) {
    return other.ensembleId().equals(own.ensembleId());
  }

  /** Returns the server with the latest of the selected data; of equal ones, the lowest id. */
  Optional<Integer> latest(Predicate<PodState> test) {
    return all().entrySet().stream()
        .filter(each -> test.test(each.getValue()))
        .max(
            Map.Entry.<Integer, PodState>comparingByValue(Comparator.comparing(PodState::end))
                .thenComparing(Map.Entry::getKey, Comparator.reverseOrder()))
        .map(Map.Entry::getKey);
  }

  boolean hasLeader(String ensembleId) {
    return all().values().stream()
        .anyMatch(each -> each.hasLeader() && each.ensembleId().equals(ensembleId));
  }

  /** Whether this ensemble has a leader, or the members that have answered can elect one. */
  boolean hasQuorum(String ensembleId) {
    if (hasLeader(ensembleId)) {
      return true;
    }
    Map<Integer, PodState> all = new TreeMap<>(all());
    all.values().removeIf(each -> !each.ensembleId().equals(ensembleId));
    all.values().removeIf(each -> each.standing() != Standing.MEMBER);
    return all.values().stream()
        .max(Comparator.comparing(PodState::end))
        .filter(last -> last.electorates().stream().allMatch(ids -> isMajority(all.keySet(), ids)))
        .isPresent();
  }

  private static boolean isMajority(Set<Integer> present, Set<Integer> voters) {
    return 2 * voters.stream().filter(present::contains).count() > voters.size();
  }

  /** Returns the cause and the command if no leader can be elected any more; else nothing. */
  Optional<String> lostMajority() {
    if (!silent().isEmpty() || all().values().stream().anyMatch(PodState::hasLeader)) {
      return Optional.empty();
    }
    return latest(each -> !each.ensembleId().isEmpty())
        .flatMap(survivor -> {
          String id = all().getOrDefault(survivor, own).ensembleId();
          return hasQuorum(id) ? Optional.empty() : Optional.of(recoveryAdvice(survivor, id));
        });
  }

  private String recoveryAdvice(int survivor, String ensembleId) {
    return """
    The pods lack the volumes of a majority of the voters of ensemble %s. If these voters are \
    lost for good or belong to another release, continue with the data of %s: run %s, and \
    delete all pods.\
    """
        .formatted(
            ensembleId, pod.name(survivor), pod.recoveryCommand(pod.name(survivor), ensembleId));
  }
}
