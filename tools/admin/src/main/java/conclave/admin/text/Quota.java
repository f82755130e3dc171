package conclave.admin.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.protocol.Paths;
import conclave.protocol.tenant.QuotaMarks;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The limits or the usage of a subtree. ZooKeeper stores both in znodes under {@code
 * /zookeeper/quota}, in the form {@code count=5,bytes=-1=;byteHardLimit=-1;countHardLimit=-1}. −1
 * means no limit, and the second equals sign makes old servers ignore the rest.
 *
 * @param others limits that ZooKeeper doesn't know, such as those of clients
 */
public record Quota(
    long count, long bytes, long countHardLimit, long byteHardLimit, Map<String, Long> others) {
  public static final Quota NONE = new Quota(-1, -1, -1, -1);

  private static final Set<String> OWN =
      Set.of("count", "bytes", "countHardLimit", "byteHardLimit");

  public Quota(long count, long bytes, long countHardLimit, long byteHardLimit) {
    this(count, bytes, countHardLimit, byteHardLimit, Map.of());
  }

  /** The initial usage of a new quota. */
  public static final String NO_STATISTICS = "count=0,bytes=0";

  private static final String LIMITS = "zookeeper_limits";
  private static final String STATISTICS = "zookeeper_stats";

  public static Quota parse(byte @Nullable [] data) {
    Map<String, Long> numbers = new HashMap<>();
    for (String pair : (data == null ? "" : new String(data, UTF_8)).split("[,;]+", -1)) {
      String[] nameAndValue = pair.split("=", -1);
      if (nameAndValue.length > 1) {
        numbers.put(nameAndValue[0], number(nameAndValue[1]));
      }
    }
    Map<String, Long> others = new TreeMap<>(numbers);
    others.keySet().removeAll(OWN);
    return new Quota(
        numbers.getOrDefault("count", -1L),
        numbers.getOrDefault("bytes", -1L),
        numbers.getOrDefault("countHardLimit", -1L),
        numbers.getOrDefault("byteHardLimit", -1L),
        others);
  }

  private static long number(String text) {
    try {
      return text.isEmpty() ? -1 : Long.parseLong(text);
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  public byte[] toBytes() {
    StringBuilder more = new StringBuilder();
    others.forEach((name, value) -> more.append(';').append(name).append('=').append(value));
    return ("count="
            + count
            + ",bytes="
            + bytes
            + "=;byteHardLimit="
            + byteHardLimit
            + ";countHardLimit="
            + countHardLimit
            + more)
        .getBytes(UTF_8);
  }

  /** Returns this quota with the limits that {@code other} sets. */
  public Quota with(Quota other) {
    return new Quota(
        other.count > -1 ? other.count : count,
        other.bytes > -1 ? other.bytes : bytes,
        other.countHardLimit > -1 ? other.countHardLimit : countHardLimit,
        other.byteHardLimit > -1 ? other.byteHardLimit : byteHardLimit,
        others);
  }

  /**
   * Returns this quota with a mark on each hard limit that {@code set} has, and none without one.
   */
  public Quota markedFor(Quota set) {
    Map<String, Long> marked = new TreeMap<>(others);
    mark(marked, QuotaMarks.COUNT, countHardLimit, set.countHardLimit);
    mark(marked, QuotaMarks.BYTES, byteHardLimit, set.byteHardLimit);
    return new Quota(count, bytes, countHardLimit, byteHardLimit, marked);
  }

  private static void mark(Map<String, Long> marks, String key, long limit, long setLimit) {
    if (limit < 0) {
      marks.remove(key);
    } else if (setLimit > -1) {
      marks.put(key, 1L);
    }
  }

  /** Returns the text of limits as ZooKeeper's shell would have written it. */
  public static String withoutMarks(String text) {
    return text.replaceAll(";(" + QuotaMarks.COUNT + "|" + QuotaMarks.BYTES + ")=1", "");
  }

  /** Returns the parent of the quota's znodes. */
  public static String place(String path) {
    return path.equals(Paths.ROOT) ? Paths.QUOTA : Paths.QUOTA + path;
  }

  public static String limitsOf(String path) {
    return place(path) + "/" + LIMITS;
  }

  public static String statisticsOf(String path) {
    return place(path) + "/" + STATISTICS;
  }

  public static boolean isLimits(String name) {
    return name.equals(LIMITS);
  }

  /** Returns the znode that a quota applies to; the reverse of {@link #place}. */
  public static String pathOf(String place) {
    return place.equals(Paths.QUOTA) ? Paths.ROOT : place.substring(Paths.QUOTA.length());
  }
}
