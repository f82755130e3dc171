package conclave.recipes;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The assignment of partitions to members. The numbers of partitions per member differ by at most
 * one, in each topic and in total.
 *
 * <p>Every member gets the same share of a topic, and some get one extra partition of the
 * remainder. Only the choice of these members decides how many partitions move, and whether the
 * totals are even.
 */
final class PartitionBalance {
  /** Limits the search for a cheap transfer, which runs on the client's thread. */
  private static final int MAX_CANDIDATES = 50;

  private final SortedSet<String> members;
  private final Map<String, Set<Topic>> extrasOfMembers = new HashMap<>();
  private final Comparator<String> byExtras =
      Comparator.comparingInt(member -> extrasOf(member).size());

  private final class Topic {
    final List<Partition> partitions = new ArrayList<>();

    /** The number of partitions that each member had. */
    final Map<String, Integer> had = new HashMap<>();

    final Set<String> withExtra = new HashSet<>();

    int share() {
      return partitions.size() / members.size();
    }

    /** Whether an extra partition saves a move. */
    boolean couldKeepExtra(String member) {
      return had.getOrDefault(member, 0) > share();
    }

    /** Gives the remaining extras to the candidates that have the fewest. */
    void giveExtras(Collection<String> candidates) {
      candidates.stream()
          .filter(member -> !withExtra.contains(member))
          .sorted(byExtras)
          .limit(partitions.size() % members.size() - withExtra.size())
          .toList()
          .forEach(this::giveExtra);
    }

    void giveExtra(String member) {
      withExtra.add(member);
      extrasOf(member).add(this);
    }

    void takeExtra(String member) {
      withExtra.remove(member);
      extrasOf(member).remove(this);
    }

    void assign(Map<Partition, String> before, Map<Partition, String> owners) {
      Map<String, Integer> missing = new TreeMap<>();
      members.forEach(
          member -> missing.put(member, share() + (withExtra.contains(member) ? 1 : 0)));
      Deque<Partition> free = new ArrayDeque<>();
      for (Partition partition : partitions) {
        String owner = before.getOrDefault(partition, "");
        if (missing.getOrDefault(owner, 0) > 0) {
          missing.merge(owner, -1, Integer::sum);
          owners.put(partition, owner);
        } else {
          free.add(partition);
        }
      }
      missing.forEach((member, count) -> {
        for (int i = 0; i < count; i++) {
          owners.put(free.remove(), member);
        }
      });
    }
  }

  private record Transfer(Topic topic, String from, String to) {
    int moves() {
      return (topic.couldKeepExtra(from) ? 1 : 0) - (topic.couldKeepExtra(to) ? 1 : 0);
    }
  }

  private PartitionBalance(SortedSet<String> members) {
    this.members = members;
  }

  /**
   * Assigns partitions to members.
   *
   * @param before the previous assignment, perhaps with partitions and members that no longer exist
   * @return an owner for every partition; empty without members
   */
  static SortedMap<Partition, String> spread(
      SortedSet<Partition> partitions, SortedSet<String> members, Map<Partition, String> before) {
    return members.isEmpty()
        ? new TreeMap<>()
        : new PartitionBalance(members).spread(partitions, before);
  }

  private SortedMap<Partition, String> spread(
      SortedSet<Partition> partitions, Map<Partition, String> before) {
    Map<String, Topic> byName = new TreeMap<>();
    for (Partition partition : partitions) {
      Topic topic = byName.computeIfAbsent(partition.topic(), name -> new Topic());
      topic.partitions.add(partition);
      topic.had.merge(before.getOrDefault(partition, ""), 1, Integer::sum);
    }
    Collection<Topic> topics = byName.values();
    topics.forEach(
        topic -> topic.giveExtras(members.stream().filter(topic::couldKeepExtra).toList()));
    topics.forEach(topic -> topic.giveExtras(members));
    evenOutTotals();
    SortedMap<Partition, String> owners = new TreeMap<>();
    topics.forEach(topic -> topic.assign(before, owners));
    return owners;
  }

  /** A member with more extras than another one has an extra in a topic where that one has none. */
  private void evenOutTotals() {
    while (true) {
      String to = Collections.min(members, byExtras);
      int most = extrasOf(Collections.max(members, byExtras)).size();
      if (most - extrasOf(to).size() <= 1) {
        return;
      }
      Transfer cheapest =
          members.stream()
              .filter(from -> extrasOf(from).size() == most)
              .flatMap(from -> extrasOf(from).stream().map(topic -> new Transfer(topic, from, to)))
              .filter(transfer -> !transfer.topic().withExtra.contains(to))
              .limit(MAX_CANDIDATES)
              .min(Comparator.comparingInt(Transfer::moves))
              .orElseThrow();
      cheapest.topic().takeExtra(cheapest.from());
      cheapest.topic().giveExtra(to);
    }
  }

  private Set<Topic> extrasOf(String member) {
    return extrasOfMembers.computeIfAbsent(member, none -> new LinkedHashSet<>());
  }
}
