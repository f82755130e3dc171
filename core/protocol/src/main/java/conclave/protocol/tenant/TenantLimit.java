package conclave.protocol.tenant;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What a tenant's limit counts. */
public enum TenantLimit {
  BYTES("bytes"),
  ENTRIES("entries"),
  OPERATIONS_PER_SECOND("operationsPerSecond"),
  BYTES_PER_SECOND("bytesPerSecond"),
  SESSIONS("sessions"),
  WATCHES("watches"),
  SESSIONS_PER_SECOND("sessionsPerSecond"),
  EPHEMERALS("ephemerals");

  /** The limits that each member applies to its own clients. A client quota has only these. */
  public static final List<TenantLimit> OF_CLIENTS =
      Arrays.stream(values()).filter(limit -> limit != BYTES && limit != ENTRIES).toList();

  private final String key;

  TenantLimit(String key) {
    this.key = key;
  }

  /** Its name in files, znodes and messages. */
  public String key() {
    return key;
  }

  /** Whether its unit is bytes. */
  public boolean isSize() {
    return this == BYTES || this == BYTES_PER_SECOND;
  }

  public static Optional<TenantLimit> named(String key) {
    return Arrays.stream(values()).filter(limit -> limit.key.equals(key)).findAny();
  }

  /** Returns the keys of some limits, for a message. */
  public static String keys(List<TenantLimit> limits) {
    return limits.stream().map(TenantLimit::key).collect(Collectors.joining(", "));
  }
}
