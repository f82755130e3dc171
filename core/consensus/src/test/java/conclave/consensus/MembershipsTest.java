package conclave.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MembershipsTest {
  private final List<String> written = new ArrayList<>();

  private final Memberships.Store store =
      new Memberships.Store() {
        @Override
        public void nextConfiguration(@Nullable Membership next) {
          written.add(next == null ? "no next" : "next " + next.version());
        }

        @Override
        public void currentConfiguration(Membership current) {
          written.add("current " + current.version());
        }
      };

  static Membership of(long version, int... voters) {
    StringBuilder text = new StringBuilder();
    for (int voter : voters) {
      text.append("server.").append(voter).append("=a:1:2\n");
    }
    return Membership.parse(text + "version=" + Long.toHexString(version));
  }

  private Memberships known(Membership current) {
    return new Memberships(current, current, store);
  }

  @Test
  void pendingConfigurationRequiresBothQuorums() {
    Memberships known = known(of(5, 1, 2, 3));
    known.seen(of(9, 3, 4, 5));
    Membership both = known.electorate();
    assertThat(known.isPending()).isTrue();
    assertThat(both.voters()).containsExactly(1L, 2L, 3L, 4L, 5L);
    assertThat(both.version()).isEqualTo(5);
    assertThat(both.quorum().isQuorum(Set.of(1L, 2L)::contains)).isFalse();
    assertThat(both.quorum().isQuorum(Set.of(4L, 5L)::contains)).isFalse();
    assertThat(both.quorum().isQuorum(Set.of(1L, 3L, 4L)::contains)).isTrue();
    assertThat(both.mayLead(1)).isTrue();
    assertThat(both.mayLead(4)).isFalse();
    assertThat(both.canFollow(4)).isTrue();
    assertThat(both.canFollow(6)).isFalse();
    // One quorum is enough to follow a leader.
    assertThat(both.isEnoughToJoin(Set.of(1L, 2L)::contains)).isTrue();
    assertThat(both.isEnoughToJoin(Set.of(4L, 5L)::contains)).isTrue();
    assertThat(both.isEnoughToJoin(Set.of(1L, 4L)::contains)).isFalse();

    known.activate(known.newest());
    assertThat(known.electorate().voters()).containsExactly(3L, 4L, 5L);
    assertThat(known.electorate().quorum().isQuorum(Set.of(4L, 5L)::contains)).isTrue();
    assertThat(written).containsExactly("next 9", "current 9");
  }

  @Test
  void earlierConfigurationsAreIgnored() {
    Memberships known = known(of(5, 1, 2, 3));
    known.seen(of(5, 1));
    known.seen(of(4, 1));
    known.activate(of(5, 1));
    assertThat(known.isPending()).isFalse();
    assertThat(written).isEmpty();
    known.seen(of(9, 1, 2));
    known.activate(of(7, 1, 2, 3, 4));
    assertThat(known.current().version()).isEqualTo(7);
    assertThat(known.newest().version()).isEqualTo(9);
    assertThat(known.isPending()).isTrue();
    known.activate(of(11, 3));
    assertThat(known.isPending()).isFalse();
  }

  @Test
  void leaderReplacesAPendingConfiguration() {
    Memberships known = known(of(5, 1, 2, 3));
    known.seen(of(9, 1, 4, 5));
    Membership leaders = of(5, 1, 2, 3);
    known.adopt(leaders, leaders);
    assertThat(known.isPending()).isFalse();
    assertThat(written).containsExactly("next 9", "no next");
    written.clear();

    known.seen(of(9, 1, 4, 5));
    known.adopt(of(7, 1, 2), of(7, 1, 2));
    assertThat(known.newest().version()).isEqualTo(7);
    assertThat(known.electorate().voters()).containsExactly(1L, 2L, 3L);
    assertThat(written).containsExactly("next 9", "next 7");
  }

  @Test
  void pendingConfigurationInTheLogIsKept() {
    Memberships known = known(of(5, 1, 2, 3));
    known.seen(of(9, 1, 4, 5));
    known.adopt(of(5, 1, 2, 3), of(9, 1, 4, 5));
    assertThat(known.newest().version()).isEqualTo(9);
    assertThat(known.isPending()).isTrue();
  }

  @Test
  void firstLeaderGivesTheConfigurationAVersion() {
    Memberships known = known(of(0, 1, 2, 3));
    known.begin(1);
    assertThat(known.newest().version()).isEqualTo(1L << 32);
    assertThat(known.newest().voters()).containsExactly(1L, 2L, 3L);
    assertThat(known.electorate()).isSameAs(known.current());
    known.activate(known.newest());
    known.begin(2);
    assertThat(known.newest().version()).isEqualTo(1L << 32);
  }

  @Test
  void pendingConfigurationOutsideOfTheHistoryIsForgotten() {
    Memberships known = new Memberships(of(5, 1, 2, 3), of(9, 1, 4, 5), store);
    known.recovered(9);
    assertThat(known.isPending()).isTrue();
    known.recovered(8);
    assertThat(known.isPending()).isFalse();
    assertThat(written).containsExactly("no next");
    // This version comes from an epoch, not from a transaction.
    Memberships told = new Memberships(of(0, 1, 2, 3), of(1L << 32, 1, 2, 3), store);
    told.recovered(0);
    assertThat(told.isPending()).isTrue();
  }

  @Test
  void fixedMembersNeverChange() {
    Memberships fixed = Memberships.fixed(of(0, 1, 2, 3));
    fixed.begin(1);
    fixed.seen(of(9, 4));
    fixed.adopt(of(9, 4), of(9, 4));
    fixed.activate(of(9, 4));
    assertThat(fixed.mayChange()).isFalse();
    assertThat(fixed.electorate()).isSameAs(fixed.current());
    assertThat(fixed.current().version()).isZero();
  }

  @Test
  void pendingConfigurationIsLoadedAtStart() {
    Memberships known = new Memberships(of(5, 1, 2, 3), of(9, 4, 5), store);
    assertThat(known.isPending()).isTrue();
    assertThat(new Memberships(of(9, 4, 5), of(5, 1), store).isPending()).isFalse();
    assertThat(new Memberships(of(9, 4, 5), of(9, 4, 5), store).isPending()).isFalse();
    assertThat(known.ids()).containsExactly(1L, 2L, 3L, 4L, 5L);
    assertThatThrownBy(() -> known.electorate().until(of(11, 1)).config().members().clear())
        .isInstanceOf(UnsupportedOperationException.class);
  }

  @Test
  void leadersCopyOfThePendingConfigurationEndsTheChange() {
    Memberships known = new Memberships(of(5, 1, 2, 3), of(9, 4, 5), store);
    known.activate(of(9, 4, 5));
    assertThat(known.isPending()).isFalse();
  }
}
