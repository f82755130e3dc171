package conclave.state;

import conclave.protocol.tenant.QuotaMarks;
import conclave.protocol.tenant.TenantLimit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The data of a quota's two znodes: {@code count=N,bytes=N}, optionally followed by {@code
 * =;key=N;key=N} with sorted keys. The odd {@code =} makes servers before 3.5 ignore the rest.
 * &minus;1 or a missing key means no limit. ZooKeeper keeps keys that it doesn't know: those of
 * client quotas, and the marks of {@link QuotaMarks}.
 */
final class QuotaText {
  private static final String COUNT = "count";
  private static final String BYTES = "bytes";
  private static final String COUNT_HARD_LIMIT = "countHardLimit";
  private static final String BYTE_HARD_LIMIT = "byteHardLimit";
  private static final Set<String> OF_SIZES =
      Set.of(COUNT, BYTES, COUNT_HARD_LIMIT, BYTE_HARD_LIMIT, QuotaMarks.COUNT, QuotaMarks.BYTES);
  private static final Set<String> OF_CLIENTS =
      TenantLimit.OF_CLIENTS.stream().map(TenantLimit::key).collect(Collectors.toSet());
  private static final Pattern SEPARATOR = Pattern.compile("[,;]+");

  private final Map<String, Long> values = new TreeMap<>();

  /** The keys whose value is no number, and the parts that are no pair. */
  private final List<String> unreadable = new ArrayList<>(0);

  /** Parses leniently: clients can write anything here, and malformed text sets no limit. */
  static QuotaText parse(byte @Nullable [] data) {
    QuotaText text = new QuotaText();
    if (data == null) {
      return text;
    }
    for (String pair : SEPARATOR.split(new String(data, StandardCharsets.UTF_8))) {
      int equals = pair.indexOf('=');
      if (equals > 0) {
        int end = pair.indexOf('=', equals + 1);
        text.put(
            pair.substring(0, equals), pair.substring(equals + 1, end < 0 ? pair.length() : end));
      } else if (!pair.isBlank()) {
        text.unreadable.add(pair);
      }
    }
    return text;
  }

  private void put(String key, String value) {
    if (value.isEmpty()) {
      values.put(key, -1L);
      return;
    }
    try {
      values.put(key, Long.parseLong(value));
    } catch (NumberFormatException e) {
      values.remove(key);
      unreadable.add(key);
    }
  }

  /** Returns the known limits alone, whose memory doesn't depend on the rest of the text. */
  QuotaText onlyLimits() {
    QuotaText known = new QuotaText();
    known.values.putAll(values);
    known.values.keySet().removeIf(key -> !OF_CLIENTS.contains(key) && !OF_SIZES.contains(key));
    return known;
  }

  /** Whether a part seems to be meant as a limit for clients, but is none. */
  boolean hasMisspeltLimit() {
    return unreadable.stream().anyMatch(OF_CLIENTS::contains)
        || values.keySet().stream()
            .anyMatch(key -> !OF_CLIENTS.contains(key) && !OF_SIZES.contains(key));
  }

  /** Whether each part is a limit for clients, or sets no limit. */
  boolean limitsOnlyClients() {
    return unreadable.isEmpty()
        && !hasMisspeltLimit()
        && OF_SIZES.stream().allMatch(key -> get(key) < 0);
  }

  /** Whether {@code setquota} has set the hard limit on znodes. */
  boolean enforcesCount() {
    return get(QuotaMarks.COUNT) > 0;
  }

  boolean enforcesBytes() {
    return get(QuotaMarks.BYTES) > 0;
  }

  long count() {
    return get(COUNT);
  }

  long bytes() {
    return get(BYTES);
  }

  long countHardLimit() {
    return get(COUNT_HARD_LIMIT);
  }

  long byteHardLimit() {
    return get(BYTE_HARD_LIMIT);
  }

  QuotaText set(long count, long bytes) {
    values.put(COUNT, count);
    values.put(BYTES, bytes);
    return this;
  }

  /** &minus;1 if the key is missing. */
  long get(String key) {
    Long value = values.get(key);
    return value == null ? -1 : value;
  }

  byte[] encode() {
    StringBuilder text = new StringBuilder(64);
    text.append(COUNT).append('=').append(count()).append(',');
    text.append(BYTES).append('=').append(bytes());
    boolean first = true;
    for (Map.Entry<String, Long> entry : values.entrySet()) {
      String key = entry.getKey();
      if (!key.equals(COUNT) && !key.equals(BYTES)) {
        text.append(first ? "=;" : ";").append(key).append('=').append(entry.getValue());
        first = false;
      }
    }
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }
}
