package conclave.admin.subtree;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.memory.Memory;
import conclave.protocol.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExternalSortTest {
  private record Counted(long limitBytes, AtomicLong used) implements Memory {
    @Override
    public void reserve(long moreBytes) {
      assertThat(used.addAndGet(moreBytes)).isLessThan(limitBytes);
    }

    @Override
    public boolean tryReserve(long moreBytes) {
      reserve(moreBytes);
      return true;
    }

    @Override
    public void release(long fewerBytes) {
      used.addAndGet(-fewerBytes);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {80_000, 1_000_000, 100_000_000})
  void sortsWithAnyNumberOfRuns(int limitBytes) {
    List<String> names =
        new Random(1).ints(3000, 0, 5000).mapToObj(i -> i + "水".repeat(i % 3)).toList();
    Counted memory = new Counted(limitBytes, new AtomicLong());
    try (ExternalSort sort = new ExternalSort(memory)) {
      names.forEach(sort::add);
      List<String> sorted = new ArrayList<>();
      sort.forEach(sorted::add);
      assertThat(sorted).isEqualTo(names.stream().sorted().toList());
    }
    assertThat(memory.used()).hasValue(0);
  }

  @Test
  void znodesBeyondTheMemoryReturnDepthFirst() {
    List<String> paths = List.of("/", "/a", "/a/z", "/a b", "/a-", "/a-/a", "/b");
    try (SortedZnodes znodes = new SortedZnodes(new Counted(200_000, new AtomicLong()))) {
      for (int i = paths.size() - 1; i >= 0; i--) {
        znodes.add(Znode.of(paths.get(i), paths.get(i).repeat(20_000).getBytes(UTF_8), Acl.OPEN));
      }
      assertThat(znodes).extracting(Znode::path).isEqualTo(paths);
      assertThat(znodes)
          .allMatch(znode -> new String(znode.data(), UTF_8).equals(znode.path().repeat(20_000)));
    }
  }
}
