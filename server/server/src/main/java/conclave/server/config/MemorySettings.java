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
    keyBytes = share(Settings.ETCD_QUOTA_BACKEND_BYTES, shares.keyBytes(), 1);
    treeBytes = share(Settings.MAX_TREE_BYTES, shares.treeBytes(), 1);
    if (shares.areBothChosen(treeBytes, keyBytes)
        && treeBytes + keyBytes > shares.maxShareBytes()) {
      options
          .text(Settings.MAX_TREE_BYTES)
          .warn(
              "doesn't fit beside etcdQuotaBackendBytes; znodes and keys share %s bytes. For more, raise %s"
                  .formatted(shares.maxShareBytes(), HEAP));
    }
    unreadBytes = readUnreadBytes();
    clients = readClients();
  }

  private long readUnreadBytes() {
    long byDefault = shares.heapBytes() / 4;
    long bufferBytes = shares.clientBufferBytes();
    if (bufferBytes >= shares.maxShareBytes()) {
      return share(Settings.MAX_UNREAD_BYTES, byDefault, 1);
    }
    long bytes =
        capped(
            options.text(Settings.MAX_UNREAD_BYTES),
            options.get(Settings.MAX_UNREAD_BYTES, byDefault),
            bufferBytes,
            "-XX:MaxDirectMemorySize");
    raisedBytes += Math.max(0, bytes - byDefault);
    return bytes;
  }

  /** The limits of one connection need no cap, because those of all connections apply, too. */
  private ClientMemory readClients() {
    long heapBytes = shares.heapBytes();
    SettingText budget = options.text(Settings.MAX_MEMORY_BYTES);
    return new ClientMemory(
        options.get(Settings.MAX_AUTH_INFO_BYTES),
        options.get(Settings.MAX_CLIENT_WATCH_BYTES, heapBytes / 8),
        share(Settings.MAX_WATCH_BYTES, heapBytes / 4, 1),
        options.get(Settings.MAX_CLIENT_REQUEST_BYTES),
        share(Settings.MAX_REQUEST_BYTES, heapBytes / 16, 1),
        share(Settings.MAX_SESSIONS, heapBytes / 4096, MemoryBudget.CONNECTION_BYTES),
        // Last, when all raised limits are known.
        capped(
            budget,
            options.get(Settings.MAX_MEMORY_BYTES, shares.roomBytes(0) + raisedBytes),
            shares.maxBudgetBytes()));
  }

  private long share(Setting<Long> setting, long byDefault, int unitBytes) {
    long limit =
        capped(
            options.text(setting),
            options.get(setting, byDefault),
            shares.maxShareBytes() / unitBytes);
    raisedBytes += Math.max(0, limit - byDefault) * unitBytes;
    return limit;
  }

  /** Returns the value, or the most that the heap allows. Warns if it lowers a given value. */
  static long capped(SettingText setting, long value, long most) {
    return capped(setting, value, most, HEAP);
  }

  private static long capped(SettingText setting, long value, long most, String jvmFlag) {
    if (value > most && setting.isGiven()) {
      setting.warn(
          "doesn't fit into this server's memory; using %s. For more, raise %s"
              .formatted(most, jvmFlag));
    }
    return Math.min(value, most);
  }
}
