package conclave.admin.activity;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The sums that are judged, each for one operation and result at a time. A row belongs to the first
 * quantity of each unit that matches its {@code KIND OPERATION RESULT}.
 */
enum Quantity {
  LARGE_REQUESTS("large_requests", "(read|write|event) .*", Unit.LARGE_BYTES, 128 << 10, 256 << 10),
  CONNECTING(
      "churn", "(read|write) (createSession|reconnect|connection|authenticate)", Unit.COUNT, 5, 20),
  GRANTS("churn", "write leaseGrant", Unit.COUNT, 10, 100),
  EXPIRIES("expiry", "write expiry", Unit.COUNT, 0.5, 1),
  SCANS(
      "many_requests",
      "(read|write) (snapshot|defragment|hash|hashKV|compact|reconfig|word wch[cp])",
      Unit.COUNT,
      0.25,
      1),
  CONFLICTS("many_requests", "write \\w+ .+", Unit.COUNT, 20, 200),
  COSTLY_REQUESTS(
      "many_requests",
      "read (word .*|status|memberList|setWatches|createWatch|addWatch)",
      Unit.COUNT,
      25,
      200),
  WRITES_AND_LISTS(
      "many_requests", "write (?!closeSession).*|read (range|getChildren)", Unit.COUNT, 50, 2_000),
  REQUESTS("many_requests", "(read|event) .*", Unit.COUNT, 100, 2_000),
  BYTES("large_requests", "(read|write|event) .*", Unit.BYTES, 512 << 10, 8 << 20),
  NEW_HISTORY("history", "history .*", Unit.BYTES, 64 << 10, 256 << 10),

  DATA("growth", "stored data", Unit.COUNT, 1_000, 2_500),
  DATA_BYTES("growth", "stored data", Unit.BYTES, 8 << 20, 16 << 20),
  HISTORY("history", "stored history", Unit.BYTES, 64 << 20, 256 << 20),
  CONNECTIONS("accumulation", "held connections", Unit.COUNT, 30, 200),
  SESSIONS_AND_LEASES("accumulation", "stored (sessions|leases)", Unit.COUNT, 200, 1_000),
  WATCHES("accumulation", "held watches", Unit.COUNT, 500, 5_000),
  BUFFERS("accumulation", "held kibibytes", Unit.COUNT, 8 << 10, 32 << 10),
  HOLDINGS("accumulation", "held .*", Unit.COUNT, 200, 1_000);

  enum Unit {
    COUNT,
    BYTES,
    /** The bytes of those slots in which a row's requests were large. */
    LARGE_BYTES
  }

  private static final int LARGE_REQUEST_BYTES = 64 << 10;

  /** The kind of its causes. */
  final String kind;

  final Unit unit;

  /** The least rise that matters; for a rate, in a second. */
  final double leastRise;

  /** What a client must reach if there is no past to compare with. */
  final double floor;

  private final Pattern rows;

  Quantity(String kind, String rows, Unit unit, double leastRise, double floor) {
    this.kind = kind;
    this.rows = Pattern.compile(rows);
    this.unit = unit;
    this.leastRise = leastRise;
    this.floor = floor;
  }

  static List<Quantity> of(Columns columns) {
    String name = (columns.kind() + " " + columns.operation() + " " + columns.result()).strip();
    return Stream.of(Unit.values())
        .flatMap(unit ->
            Stream.of(values())
                .filter(each -> each.unit == unit && each.rows.matcher(name).matches())
                .limit(1))
        .toList();
  }

  double[] valuesOf(Series row) {
    return inUnit(row.counts, row.bytes);
  }

  double[] peaksOf(Series row) {
    return inUnit(row.peakCounts, row.peakBytes);
  }

  private double[] inUnit(double[] counts, double[] bytes) {
    return switch (unit) {
      case COUNT -> counts;
      case BYTES -> bytes;
      case LARGE_BYTES -> {
        double[] large = new double[bytes.length];
        Arrays.setAll(
            large, slot -> bytes[slot] >= LARGE_REQUEST_BYTES * counts[slot] ? bytes[slot] : 0);
        yield large;
      }
    };
  }

  /** Whether a client above the floor is a cause however long it has been there. */
  boolean isNeverOrdinary() {
    return this == LARGE_REQUESTS || this == CONNECTING;
  }

  /** What the rise of a rate must add up to. */
  double leastAmount() {
    return this == NEW_HISTORY ? 16 << 20 : this == LARGE_REQUESTS ? 4 << 20 : 20 * leastRise;
  }

  /** How many times its past a level must reach. Data rarely shrinks, so less is notable. */
  double levelFactor() {
    return kind.equals("growth") ? 1.1 : 1.5;
  }
}
