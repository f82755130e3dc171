package conclave.server.config;

import conclave.replica.admission.MemoryBudget;
import conclave.server.config.ServerConfig.ClientMemory;

/** Reads the limits on memory, and lowers those that this process can't keep. */
final class MemorySettings {
  private static final String HEAP = "-Xmx";

  private final SettingLookup options;
  private final HeapShares shares;

  /** By how much limits exceed their defaults. The shared budget grows by that, if it can. */
  private long raisedBytes;

  final long keyBytes;
  final long treeBytes;
  final long unreadBytes;
  final ClientMemory clients;

  MemorySettings(SettingLookup options, HeapShares shares) {
    this.options = options;
    this.shares = shares;
    keyBytes = share("etcdQuotaBackendBytes", shares.keyBytes(), 1);
    treeBytes = share("maxTreeBytes", shares.treeBytes(), 1);
    if (shares.areBothChosen(treeBytes, keyBytes)
        && treeBytes + keyBytes > shares.maxShareBytes()) {
      options
          .property("maxTreeBytes")
          .warn(
              "doesn't fit beside etcdQuotaBackendBytes; znodes and keys share %d bytes. For more, raise %s"
                  .formatted(shares.maxShareBytes(), HEAP));
    }
    unreadBytes = readUnreadBytes();
    clients = readClients();
  }

  private long readUnreadBytes() {
    long byDefault = shares.heapBytes() / 4;
    long bufferBytes = shares.clientBufferBytes();
    if (bufferBytes >= shares.maxShareBytes()) {
      return share("maxUnreadBytes", byDefault, 1);
    }
    Setting setting = options.property("maxUnreadBytes");
    long bytes =
        capped(setting, setting.whole(byDefault, 1), bufferBytes, "-XX:MaxDirectMemorySize");
    raisedBytes += Math.max(0, bytes - byDefault);
    return bytes;
  }

  /** The limits of one connection need no cap, because those of all connections apply, too. */
  private ClientMemory readClients() {
    long heapBytes = shares.heapBytes();
    Setting budget = options.property("maxMemoryBytes");
    return new ClientMemory(
        options.property("maxAuthInfoBytes").integer(64 * 1024, 1),
        options.property("maxClientWatchBytes").whole(heapBytes / 8, 1),
        share("maxWatchBytes", heapBytes / 4, 1),
        options.property("maxClientRequestBytes").whole(16 << 20, 1),
        share("maxRequestBytes", heapBytes / 16, 1),
        share("maxSessions", heapBytes / 4096, MemoryBudget.CONNECTION_BYTES),
        // Last, when all raised limits are known.
        capped(
            budget, budget.whole(shares.roomBytes(0) + raisedBytes, 1), shares.maxBudgetBytes()));
  }

  private long share(String key, long byDefault, int unitBytes) {
    Setting setting = options.property(key);
    long limit = capped(setting, setting.whole(byDefault, 1), shares.maxShareBytes() / unitBytes);
    raisedBytes += Math.max(0, limit - byDefault) * unitBytes;
    return limit;
  }

  /** Returns the value, or the most that the heap allows. Warns if it lowers a given value. */
  static long capped(Setting setting, long value, long most) {
    return capped(setting, value, most, HEAP);
  }

  private static long capped(Setting setting, long value, long most, String jvmFlag) {
    if (value > most && setting.isGiven()) {
      setting.warn(
          "doesn't fit into this server's memory; using %d. For more, raise %s"
              .formatted(most, jvmFlag));
    }
    return Math.min(value, most);
  }
}
