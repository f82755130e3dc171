package conclave.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.state.Notices;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.ForwardingDisk;
import conclave.storage.KeyHistory;
import conclave.storage.StorageException;
import conclave.storage.StorageOptions;
import conclave.storage.TestStorage;
import conclave.storage.Workload;
import conclave.storage.replay.Recovered;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A start that is refused leaves every file as it was. */
class RefusedStartTest {
  private static final StorageOptions OPTIONS = TestStorage.options("/data");
  private static final Path DATA = Path.of("/data/version-2");

  /** Of a running server with keys, snapshots at 0 and 0x2a, and logs up to 0x32. */
  private Map<Path, byte[]> files = Map.of();

  @BeforeEach
  void writeHistory() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
    new KeyHistory(1, 100).write(disk, OPTIONS, 50);
    files = new TreeMap<>(disk.files());
    files.remove(DATA.resolve("conclave.stopped"));
    List.of("6", "12", "1e").forEach(zxid -> files.remove(DATA.resolve("snapshot." + zxid)));
  }

  private static Recovered start(Disk disk, boolean member) {
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      return member
          ? storage.recoverMember(Workload.CONFIG, Notices.NONE).recovered()
          : TestStorage.recover(storage);
    }
  }

  @Test
  void copyWithoutItsKeysIsRefusedForThatReason() {
    files.keySet().removeIf(path -> path.toString().matches(".*/(keys.*|log.[17d]|snapshot.0)"));
    SimulatedDisk copy = SimulatedDisk.copyOf(files);
    assertThatThrownBy(() -> start(copy, false))
        .hasMessageContaining("keys of the etcd API")
        .hasMessageNotContaining("empty database");
    assertThat(copy.files()).containsExactlyEntriesOf(files);
  }

  @Test
  void refusalNamesAFileByItsRealName() {
    files.put(DATA.resolve("log.99"), files.remove(DATA.resolve("log.2b")));
    SimulatedDisk disk = SimulatedDisk.of(files, Faults.NONE);
    disk.flip(DATA.resolve("log.99"), files.get(DATA.resolve("log.99")).length - 9, 1);
    disk.remove(DATA.resolve("log.31"));
    assertThatThrownBy(() -> start(disk, false)).hasMessageContaining("/data/version-2/log.99");
  }

  /** A member is refused only if the disk reports an error, as for a file of another user. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noCombinationOfDamageChangesAFileBeforeARefusal(boolean member) {
    int refusals = 0;
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      Map<Path, byte[]> damaged = new TreeMap<>(files);
      for (int i = random.nextInt(8); i >= 0; i--) {
        damage(damaged, random);
      }
      damaged.putIfAbsent(DATA.resolve("conclave.lock"), new byte[0]);
      SimulatedDisk disk =
          random.nextBoolean()
              ? SimulatedDisk.copyOf(damaged)
              : SimulatedDisk.of(damaged, Faults.NONE);
      try {
        start(member ? withUnreadable(disk, DATA.resolve("log.31")) : disk, member);
      } catch (StorageException refusal) {
        refusals++;
        assertThat(disk.files()).as("seed=%s", seed).containsExactlyEntriesOf(damaged);
      }
    }
    assertThat(refusals).isGreaterThan(50);
  }

  private static void damage(Map<Path, byte[]> files, Random random) {
    List<Path> paths = new ArrayList<>(files.keySet());
    Path path = paths.get(random.nextInt(paths.size()));
    byte[] bytes = files.get(path).clone();
    byte[] zooKeepersEpoch = "0".getBytes(StandardCharsets.US_ASCII);
    switch (random.nextInt(8)) {
      case 0 -> files.remove(path);
      case 1 -> files.put(path, Arrays.copyOf(bytes, random.nextInt(bytes.length + 1)));
      case 2 -> files.put(Path.of(path + ".bak"), files.remove(path));
      case 3 -> files.put(Path.of(path + "f"), bytes);
      case 4 -> files.put(DATA.resolve("log.777"), new byte[100]);
      case 5 -> files.put(DATA.resolve("conclave.installing.snapshot"), bytes);
      case 6 -> files.put(DATA.resolve("acceptedEpoch"), zooKeepersEpoch);
      default -> {
        Arrays.fill(bytes, bytes.length / 2, bytes.length * 2 / 3, (byte) 7);
        files.put(path, bytes);
      }
    }
  }

  private static Disk withUnreadable(Disk disk, Path unreadable) {
    return new ForwardingDisk(disk) {
      @Override
      public DiskFile openForRead(Path path) throws IOException {
        if (path.equals(unreadable)) {
          throw new AccessDeniedException(path.toString());
        }
        return super.openForRead(path);
      }
    };
  }
}
