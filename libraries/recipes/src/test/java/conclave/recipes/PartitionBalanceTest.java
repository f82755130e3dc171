package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionBalanceTest {
  @Test
  void withoutMembersNoPartitionIsAssigned() {
    assertThat(PartitionBalance.spread(partitions("t", 3), new TreeSet<>(), Map.of())).isEmpty();
  }

  @Test
  void extraMembersAreIdle() {
    assertThat(PartitionBalance.spread(partitions("t", 2), members(5), Map.of()).values())
        .hasSize(2)
        .doesNotHaveDuplicates();
  }

  @Test
  void secondConsumerGetsHalfOfEachTopic() {
    SortedSet<Partition> partitions = partitions("orders", 8);
    partitions.addAll(partitions("prices", 8));
    var before = PartitionBalance.spread(partitions, members(1), Map.of());
    var after = PartitionBalance.spread(partitions, members(2), before);
    assertThat(counts(ofTopic(after, "orders"), members(2)).values()).containsOnly(4);
    assertThat(counts(ofTopic(after, "prices"), members(2)).values()).containsOnly(4);
  }

  /**
   * After any change of members and partitions, every partition has an owner, and the load is even
   * in each topic and in total. With one topic, as few partitions as possible have moved. With
   * several, evening out the totals may move a few more.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 10})
  void assignsEvenlyWithFewMoves(int topics) {
    Random random = new Random(topics);
    SortedMap<Partition, String> before = new TreeMap<>();
    for (int i = 0; i < 300; i++) {
      SortedSet<Partition> partitions = new TreeSet<>();
      for (int topic = 0; topic < topics; topic++) {
        partitions.addAll(partitions("t-" + topic, random.nextInt(30 / topics)));
      }
      SortedSet<String> members = new TreeSet<>();
      while (members.isEmpty()) {
        for (String member : members(8)) {
          if (random.nextInt(3) > 0) {
            members.add(member);
          }
        }
      }
      SortedMap<Partition, String> after = PartitionBalance.spread(partitions, members, before);
      assertThat(after.keySet()).isEqualTo(partitions);
      assertThat(members).containsAll(after.values());
      assertEven(after, members);
      int least = 0;
      for (int topic = 0; topic < topics; topic++) {
        SortedMap<Partition, String> shared = ofTopic(after, "t-" + topic);
        assertEven(shared, members);
        least += leastMoves(before, new TreeSet<>(shared.keySet()), members);
      }
      assertThat(moved(before, after)).isBetween(least, least + (topics - 1) * 2);
      assertThat(PartitionBalance.spread(partitions, members, after)).isEqualTo(after);
      before = after;
    }
  }

  private static void assertEven(Map<Partition, String> owners, SortedSet<String> members) {
    int share = owners.size() / members.size();
    assertThat(counts(owners, members).values()).isSubsetOf(share, share + 1);
  }

  private static SortedMap<Partition, String> ofTopic(Map<Partition, String> owners, String topic) {
    SortedMap<Partition, String> some = new TreeMap<>(owners);
    some.keySet().removeIf(partition -> !partition.topic().equals(topic));
    return some;
  }

  /**
   * The minimum number of moves: each member keeps at most an even share, and only some members can
   * keep one partition more.
   */
  private static int leastMoves(
      Map<Partition, String> before, SortedSet<Partition> partitions, SortedSet<String> members) {
    SortedMap<Partition, String> kept = new TreeMap<>(before);
    kept.keySet().retainAll(partitions);
    kept.values().retainAll(members);
    int share = partitions.size() / members.size();
    int withOneMore = partitions.size() % members.size();
    int stays = 0;
    int over = 0;
    for (int count : counts(kept, members).values()) {
      stays += Math.min(count, share);
      over += count > share ? 1 : 0;
    }
    return partitions.size() - stays - Math.min(over, withOneMore);
  }

  private static int moved(Map<Partition, String> before, Map<Partition, String> after) {
    int moved = 0;
    for (Map.Entry<Partition, String> entry : after.entrySet()) {
      moved += entry.getValue().equals(before.get(entry.getKey())) ? 0 : 1;
    }
    return moved;
  }

  private static Map<String, Integer> counts(
      Map<Partition, String> owners, SortedSet<String> members) {
    Map<String, Integer> counts = new HashMap<>();
    members.forEach(member -> counts.put(member, 0));
    owners.values().forEach(member -> counts.merge(member, 1, Integer::sum));
    return counts;
  }

  private static SortedSet<Partition> partitions(String topic, int count) {
    SortedSet<Partition> partitions = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      partitions.add(new Partition(topic, i));
    }
    return partitions;
  }

  private static SortedSet<String> members(int count) {
    SortedSet<String> members = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      members.add("m" + i);
    }
    return members;
  }
}
