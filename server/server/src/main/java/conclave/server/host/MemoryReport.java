package conclave.server.host;

import conclave.server.config.ServerConfig;
import io.netty.util.internal.PlatformDependent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs at startup how the memory is divided. */
public final class MemoryReport {
  private static final Logger LOG = LoggerFactory.getLogger("conclave.server.MemoryReport");

  private MemoryReport() {}

  public static void log(ServerConfig config) {
    // bin/conclave sets it, because asking the JVM would delay the start.
    long limitMiB = Long.getLong("conclave.memory.limitMiB", 0);
    long heapMiB = Runtime.getRuntime().maxMemory() >> 20;
    long buffersMiB = PlatformDependent.maxDirectMemory() >> 20;
    LOG.info(
        "Memory: {}usable heap {} MiB, network buffers {} MiB. Data and clients share {} MiB (maxMemoryBytes).",
        limitMiB > 0 ? "limit " + limitMiB + " MiB, " : "",
        heapMiB,
        buffersMiB,
        config.limits().clientMemory().sharedBytes() >> 20);
    if (limitMiB > 0 && heapMiB + buffersMiB > limitMiB) {
      LOG.warn(
          "Heap and network buffers can exceed the memory limit, and then the system kills this server. Remove your heap size to have both chosen, or set -XX:MaxDirectMemorySize.");
    }
  }
}
