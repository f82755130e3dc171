package conclave.fuzz;

import com.sun.management.ThreadMXBean;
import conclave.backup.repository.BackupIndex;
import conclave.etcd.json.EtcdCalls;
import conclave.etcd.snapshot.EtcdSnapshots;
import conclave.server.quorum.MemberPackets;
import conclave.server.transport.ClientFrames;
import conclave.storage.snapshot.DataFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Jazzer's entry point. The script {@code run} passes the name of a target. */
public final class Fuzzer {
  static final Map<String, Supplier<Target>> TARGETS =
      new TreeMap<>(
          Map.of(
              "clients",
              ClientFrames::new,
              "members",
              MemberPackets::new,
              "files",
              DataFiles::new,
              "etcd-calls",
              EtcdCalls::new,
              "etcd-snapshots",
              EtcdSnapshots::new,
              "backup-index",
              BackupIndex::new));

  /** Inputs have a few KiB, so only an unchecked length or count needs more. */
  private static final long MAX_ALLOCATED_BYTES = 32 << 20;

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private static Target target;

  private Fuzzer() {}

  /** Writes the seeds into the corpus, before libFuzzer reads it. */
  public static void fuzzerInitialize(String[] arguments) throws IOException {
    if (!TARGETS.containsKey(arguments[0])) {
      throw new IllegalArgumentException("The targets are " + TARGETS.keySet());
    }
    target = TARGETS.get(arguments[0]).get();
    List<byte[]> seeds = target.seeds();
    for (int i = 0; i < seeds.size(); i++) {
      Files.write(Path.of(System.getProperty("java.io.tmpdir"), "corpus/seed-" + i), seeds.get(i));
      target.accepts(seeds.get(i));
    }
  }

  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    // The first run may also load and instrument classes.
    if (allocatedBytes(input) > MAX_ALLOCATED_BYTES) {
      long bytes = allocatedBytes(input);
      if (bytes > MAX_ALLOCATED_BYTES) {
        throw new AssertionError("An input of " + input.length + " bytes allocated " + bytes);
      }
    }
  }

  private static long allocatedBytes(byte[] input) throws IOException {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    target.accepts(input);
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }
}
