package conclave.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each instance stands for one process. Their small range lies in a block of this process. */
class FreePortsTest {
  private static final int BLOCK_SIZE = 4;

  private final int first = firstOfConsecutive(2 * BLOCK_SIZE);

  private static int firstOfConsecutive(int count) {
    while (true) {
      List<Integer> ports = Stream.generate(FreePorts::next).limit(count).toList();
      if (ports.get(count - 1) - ports.get(0) == count - 1 && canReserveBothBlocks(ports.get(0))) {
        return ports.get(0);
      }
    }
  }

  /** A recently closed connection on a block's first port prevents its reservation. */
  private static boolean canReserveBothBlocks(int first) {
    try (FreePorts trial = new FreePorts(first, 2, BLOCK_SIZE)) {
      return take(trial, 6).stream().distinct().count() == 6;
    } catch (IllegalStateException neither) {
      return false;
    }
  }

  private static List<Integer> take(FreePorts ports, int count) {
    return Stream.generate(ports::take).limit(count).toList();
  }

  @Test
  void twoProcessesNeverGetTheSamePort() {
    try (FreePorts one = new FreePorts(first, 2, BLOCK_SIZE);
        FreePorts other = new FreePorts(first, 2, BLOCK_SIZE)) {
      one.take();
      other.take();
      assertThat(take(one, 20)).doesNotContainAnyElementsOf(take(other, 20));
    }
  }

  @Test
  void aPortIsRepeatedOnlyAfterAllOthers() {
    try (FreePorts ports = new FreePorts(first, 2, BLOCK_SIZE)) {
      List<Integer> round = take(ports, 6);
      assertThat(round).doesNotHaveDuplicates().isEqualTo(take(ports, 6));
    }
  }

  @Test
  void aPortInUseIsSkipped() throws IOException {
    try (FreePorts ports = new FreePorts(first, 1, BLOCK_SIZE);
        ServerSocket used = new ServerSocket(first + 2, 1, InetAddress.getLoopbackAddress())) {
      assertThat(take(ports, 4)).containsOnly(first + 1, first + 3);
    }
  }

  @Test
  void aBlockIsReservedUntilItsProcessEnds() {
    try (FreePorts late = new FreePorts(first, 1, BLOCK_SIZE)) {
      try (FreePorts early = new FreePorts(first, 1, BLOCK_SIZE)) {
        early.take();
        assertThatThrownBy(late::take).hasMessageStartingWith("no free port from " + first);
      }
      assertThat(late.take()).isEqualTo(first + 1);
    }
  }
}
