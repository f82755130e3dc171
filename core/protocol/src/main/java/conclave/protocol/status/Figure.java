package conclave.protocol.status;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** The numbers in a server's report. Each is the metric of that name in {@code mntr}. */
public enum Figure {
  // These need no mntr in the whitelist, because srvr and ensm show them anyway.
  PACKETS_RECEIVED,
  PACKETS_SENT,
  NUM_ALIVE_CONNECTIONS,
  OUTSTANDING_REQUESTS,
  ZNODE_COUNT,
  AVG_LATENCY,
  MAX_LATENCY,
  QUORUM_SIZE,
  ETCD_SPACE_ALARM,
  UNSYNCED_WRITE_AGE_MS,
  TENANT_COUNT,
  ATTACHED_BACKUPS,
  // Members.
  UPTIME,
  LEADER_UPTIME,

  SYNCED_FOLLOWERS,
  SYNCED_NON_VOTING_FOLLOWERS,
  SILENT_VOTERS,
  DIGEST_MISMATCHES_COUNT,
  // Resources.
  DATA_DIR_FREE_BYTES,
  DATA_DIR_TOTAL_BYTES,
  LOG_DIR_FREE_BYTES,
  LOG_DIR_TOTAL_BYTES,
  PURGE_INTERVAL_HOURS,
  DISK_FULL_IN_SECONDS,
  AUDIT_QUEUE_FULL,
  OPEN_FILE_DESCRIPTOR_COUNT,
  MAX_FILE_DESCRIPTOR_COUNT,
  MEMORY_BYTES,
  MAX_MEMORY_BYTES,
  TREE_BYTES,
  MAX_TREE_BYTES,
  UNREAD_BYTES,
  MAX_UNREAD_BYTES,
  APPROXIMATE_DATA_SIZE,
  CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS,
  CLIENT_CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS,
  DUE_CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS,
  DUE_CLIENT_CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS,
  // Keys.
  ETCD_KEYS,
  ETCD_LEASES,
  ETCD_WATCHERS,
  ETCD_REVISION,
  ETCD_USED_BYTES,
  ETCD_QUOTA_BYTES,
  ETCD_HISTORY_AGE_SECONDS,
  ETCD_HISTORY_TOO_SHORT,

  // Latencies.
  RECENT_P99_LATENCY,
  RECENT_P99_ETCD_LATENCY,
  RECENT_P99_FSYNCTIME,
  SUM_READLATENCY,
  CNT_READLATENCY,
  SUM_UPDATELATENCY,
  CNT_UPDATELATENCY,
  SUM_ETCD_LATENCY,
  CNT_ETCD_LATENCY,
  SUM_FSYNCTIME,
  CNT_FSYNCTIME,
  // Errors.
  FAILED_REQUESTS;

  public String key() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether a port shows it only if {@code mntr} is in the whitelist. */
  public boolean needsMntr() {
    return compareTo(ATTACHED_BACKUPS) > 0;
  }

  /** Picks the figures from metrics by name, whose values are numbers or their texts. */
  public static Map<Figure, Number> among(Map<?, ?> metrics) {
    Map<Figure, Number> figures = new EnumMap<>(Figure.class);
    for (Figure figure : values()) {
      String text = String.valueOf(metrics.get(figure.key()));
      // A double would round whole numbers above 2^53.
      if (text.matches("-?\\d{1,18}")) {
        figures.put(figure, Long.valueOf(text));
      } else if (text.matches("-?\\d+(\\.\\d+)?(E-?\\d+)?")) {
        figures.put(figure, Double.valueOf(text));
      }
    }
    return figures;
  }
}
