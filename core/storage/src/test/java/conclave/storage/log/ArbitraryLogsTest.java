package conclave.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.JuteWriter;
import conclave.state.Notices;
import conclave.storage.DamagedException;
import conclave.storage.StorageOptions;
import conclave.storage.Workload;
import conclave.storage.recovery.Storage;
import conclave.storage.replay.Recovered;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.Adler32;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

/** Logs with arbitrary content are either read or refused, without large allocations. */
class ArbitraryLogsTest {
  private static final Path DATA = Path.of("/data/version-2");

  private static StorageOptions options() {
    return StorageOptions.in(Path.of("/data"));
  }

  @Property(tries = 600)
  void arbitraryBytesAsALogAreReadOrRefused(
      @ForAll @Size(max = 400) byte[] bytes, @ForAll boolean header) {
    JuteWriter out = new JuteWriter();
    if (header) {
      LogFormat.writeHeader(out, 0);
    }
    out.writeRaw(bytes, 0, bytes.length);
    start(out.toByteArray());
  }

  /** The entry's checksum is valid, but its content is arbitrary. */
  @Property(tries = 600)
  void arbitraryEntriesAreReplayedOrRefused(
      @ForAll @Size(min = 32, max = 200) byte[] entry, @ForAll boolean zxidIsOne) {
    if (zxidIsOne) {
      conclave.protocol.BigEndian.putLong(entry, LogFormat.ZXID_AT, 1);
    }
    Adler32 adler = new Adler32();
    adler.update(entry);
    JuteWriter out = new JuteWriter();
    LogFormat.writeHeader(out, 0);
    out.writeLong(adler.getValue());
    out.writeBuffer(entry);
    out.writeByte(LogFormat.ENTRY_END);
    start(out.toByteArray());
  }

  private static void start(byte[] log) {
    Map<Path, byte[]> files = new HashMap<>(fresh());
    files.put(DATA.resolve("log.1"), log);
    SimulatedDisk disk = SimulatedDisk.of(files, Faults.NONE);
    try (Storage storage = Storage.open(options(), disk)) {
      Recovered recovered = storage.recover(Workload.CONFIG, Notices.NONE);
      assertThat(recovered.lastZxid()).isLessThanOrEqualTo(1);
    } catch (DamagedException e) {
      assertThat(e.path().toString()).startsWith(DATA.resolve("log.").toString());
    }
  }

  private static Map<Path, byte[]> fresh() {
    SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
    try (Storage storage = Storage.open(options(), disk)) {
      storage.recover(Workload.CONFIG, Notices.NONE);
    }
    return disk.files();
  }
}
