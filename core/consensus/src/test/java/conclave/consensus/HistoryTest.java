package conclave.consensus;

import static conclave.consensus.Packets.proposal;
import static conclave.consensus.Packets.z;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The history has committed 1.6, and has the tail 1.7, 2.1, 2.2. Each body has four bytes. */
class HistoryTest {
  private final History history = new History(z(1, 5), 100, 8);

  HistoryTest() {
    LongStream.of(z(1, 6), z(1, 7), z(2, 1), z(2, 2)).forEach(at -> history.append(proposal(at)));
    history.commit();
  }

  @Test
  void truncationDropsOnlyLaterProposals() {
    assertThat(history.dropAfter(z(2, 1))).extracting(Proposal::zxid).containsExactly(z(2, 2));
    assertThat(history.lastZxid()).isEqualTo(z(2, 1));
    assertThat(history.dropAfter(z(1, 9))).extracting(Proposal::zxid).containsExactly(z(2, 1));
    assertThat(history.lastZxid()).isEqualTo(z(1, 7));
    history.dropAfter(z(1, 6));
    assertThat(history.durableZxid()).isEqualTo(z(1, 6));
    assertThat(history.tail()).isEmpty();
  }

  @Test
  void contradictionsStopTheServer() {
    assertThatThrownBy(() -> history.dropAfter(z(1, 5))).hasMessageContaining("only uncommitted");
    assertThatThrownBy(() -> history.append(proposal(z(2, 4)))).hasMessageContaining("no gap");
    assertThatThrownBy(() -> history.durable(z(1, 4))).hasMessageContaining("stays durable");
    assertThatThrownBy(() -> history.durable(z(2, 3))).hasMessageContaining("only logged");
    assertThatThrownBy(new History(0, 1, 1)::commit).hasMessageContaining("only logged");
  }

  @Test
  void findsOnlyTheTransactionWithThatZxid() {
    assertThat(history.find(z(1, 6)).zxid()).isEqualTo(z(1, 6));
    assertThat(history.find(z(2, 1)).zxid()).isEqualTo(z(2, 1));
    assertThat(history.find(z(1, 8))).isNull();
  }

  @Test
  void windowKeepsTheNewestTransactionsThatFitItsBytes() {
    history.commit();
    history.commit();
    assertThat(history.beforeWindow()).isEqualTo(z(1, 6));
    assertThat(history.window()).extracting(Proposal::zxid).containsExactly(z(1, 7), z(2, 1));
  }

  @Test
  void gapInTheLogConcernsOnlyLearnersBeforeTheWindow() {
    history.foundGapInLog();
    assertThat(history.isLoggedAfter(z(1, 4))).isFalse();
    assertThat(history.isLoggedAfter(z(1, 5))).isTrue();
  }
}
