package conclave.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares the keyspace with {@link Model}. */
class KeyspaceModelTest {
  private static final KeyRange ALL = new KeyRange(new byte[] {0}, new byte[] {0});

  private record InFlight(Request request, Change change, long timeMs, Reply expected) {}

  @Property(tries = 400)
  void leaderFollowerAndRestoredMemberAgreeWithTheModel(@ForAll long seed) {
    RandomRequests random = new RandomRequests(seed);
    Model model = new Model();
    Keyspace leader = Keyspace.EMPTY;
    Keyspace follower = Keyspace.EMPTY;
    ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
    int depth = random.below(12);
    for (int i = 0; i < 250; i++) {
      Request request = random.next(leader.revision());
      Reply expected = model.run(request);
      Evaluation evaluation = leader.evaluate(request, Limits.DEFAULT, i);
      assertThat(evaluation.reply()).as("%s", request).isEqualTo(expected);
      leader = evaluation.next();
      inFlight.add(new InFlight(request, logged(evaluation.change()), i, expected));
      while (inFlight.size() > depth) {
        InFlight next = inFlight.remove();
        assertThat(follower.reply(next.request, next.change)).isEqualTo(next.expected);
        follower = follower.apply(next.change, next.timeMs);
      }
      if (random.below(100) == 0) {
        follower = Images.reload(follower);
      }
    }
    for (InFlight next : inFlight) {
      follower = follower.apply(next.change, next.timeMs);
    }
    assertSame(leader, model);
    assertSame(follower, model);
    assertThat(Images.of(follower)).isEqualTo(Images.of(leader));
  }

  /** What a member reads from its log. */
  private static Change logged(Change change) {
    JuteWriter out = new JuteWriter();
    change.write(out);
    return Change.read(new JuteReader(out.toByteArray()));
  }

  private static void assertSame(Keyspace keyspace, Model model) {
    assertThat(keyspace.revision()).isEqualTo(model.revision);
    assertThat(keyspace.compactRevision()).isEqualTo(model.compacted);
    KeyspaceTest.assertSizesOfPrefixes(keyspace);
    long first = Math.max(1, model.compacted);
    List<Event> events = new ArrayList<>();
    for (long revision = model.revision; revision >= first; revision--) {
      Request.Range all =
          new Request.Range(ALL, 0, revision, Request.Sort.NONE, Request.Filter.NONE, false, false);
      assertThat(keyspace.read(all, Limits.DEFAULT)).isEqualTo(model.run(all));
      for (Event event : reversed(model.eventsAt.getOrDefault(revision, List.of()))) {
        events.add(0, revision > model.compacted ? event : new Event(event.kv(), null));
      }
      EventBatch batch = keyspace.events(ALL, revision, Integer.MAX_VALUE);
      assertThat(batch).isEqualTo(new EventBatch(events, model.revision + 1));
    }
    assertThat(keyspace.events(ALL, first - 1, 1) == null).isEqualTo(model.compacted >= first);
    assertThat(keyspace.leaseList())
        .isEqualTo(
            model.leases.entrySet().stream()
                .map(lease -> new Lease(lease.getKey(), lease.getValue()))
                .toList());
    for (long lease : model.leases.keySet()) {
      assertThat(keyspace.keysOfLease(lease))
          .containsExactlyElementsOf(
              model.keysAt.get(model.revision).values().stream()
                  .filter(kv -> kv.lease() == lease)
                  .map(KeyValue::key)
                  .toList());
    }
  }

  private static List<Event> reversed(List<Event> events) {
    List<Event> reversed = new ArrayList<>(events);
    java.util.Collections.reverse(reversed);
    return reversed;
  }
}
