package conclave.admin.activity;

import conclave.recipes.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The traffic of one path, or of all paths with a prefix. Amounts are in a second.
 *
 * @param path a prefix ends in a slash
 * @param shares of its busiest clients, the heaviest first
 */
public record HotPath(
    Api api,
    String path,
    boolean isPrefix,
    double reads,
    double writes,
    double events,
    double bytes,
    List<Share> shares) {
  private static final int KEPT_OF_A_MEASURE = 20;
  private static final int KEPT_SHARES = 5;

  /** A prefix isn't listed if one path or prefix in it has this much of its traffic. */
  private static final double DOMINANT = 0.9;

  /** A path with less than one request a second isn't listed with so little of its prefix. */
  private static final double NEGLIGIBLE = 0.05;

  /** What the list can be sorted by. */
  public enum Measure {
    LOAD(HotPath::cost),
    READS(HotPath::reads),
    WRITES(HotPath::writes),
    BYTES(HotPath::bytes),
    EVENTS(HotPath::events);

    private final ToDoubleFunction<HotPath> amount;

    Measure(ToDoubleFunction<HotPath> amount) {
      this.amount = amount;
    }

    /** Returns the paths that have any of it, the most first. */
    public List<HotPath> rank(Collection<HotPath> paths) {
      return paths.stream()
          .filter(each -> amount.applyAsDouble(each) > 0)
          .sorted(Comparator.comparingDouble(amount).reversed().thenComparing(HotPath::path))
          .toList();
    }
  }

  /**
   * What one user on one host does with one operation.
   *
   * @param client has a port and a session only if all of that comes from one connection
   */
  public record Share(Client client, String operation, double perSecond, double bytesPerSecond) {
    static List<Share> of(List<Flow> flows) {
      return flows.stream()
          .collect(
              Collectors.groupingBy(
                  each -> List.of(each.client().withoutConnection(), each.operation())))
          .values()
          .stream()
          .sorted(Comparator.comparingDouble(each -> -sum(each, Flow::cost)))
          .map(Share::ofOneClient)
          .toList();
    }

    private static Share ofOneClient(List<Flow> flows) {
      Client first = flows.get(0).client();
      boolean isOne = flows.stream().allMatch(each -> each.client().equals(first));
      return new Share(
          isOne ? first : first.withoutConnection(),
          flows.get(0).operation(),
          sum(flows, Flow::perSecond),
          sum(flows, Flow::bytesPerSecond));
    }

    Object json() {
      return Json.object(
          "client",
          client.json(),
          "operation",
          operation,
          "perSecond",
          rounded(perSecond),
          "bytesPerSecond",
          Math.round(bytesPerSecond));
    }
  }

  private record Place(Api api, String path, boolean isPrefix) {
    /** Returns the prefix that contains it; null at the top. A leading slash is none. */
    @Nullable Place parent() {
      int slash = path.lastIndexOf('/', path.length() - (isPrefix ? 2 : 1));
      return slash <= 0 ? null : new Place(api, path.substring(0, slash + 1), true);
    }
  }

  /** Returns the first paths and prefixes by each measure, the heaviest first. */
  static List<HotPath> of(List<Flow> flows) {
    Map<Place, List<Flow>> byPlace = new HashMap<>();
    for (Flow flow : flows) {
      for (Place at = new Place(flow.api(), flow.path(), false); at != null; at = at.parent()) {
        byPlace.computeIfAbsent(at, first -> new ArrayList<>()).add(flow);
      }
    }
    byPlace
        .entrySet()
        .removeIf(
            each -> each.getValue().size() < 5 && each.getValue().stream().allMatch(Flow::isRough));
    Map<Place, HotPath> all = new HashMap<>();
    byPlace.forEach((place, its) -> all.put(place, of(place, its)));
    Map<Place, HotPath> listed = new HashMap<>(all);
    all.forEach(
        (place, hot) -> {
          HotPath parent = all.get(place.parent());
          if (parent != null && hot.cost() >= DOMINANT * parent.cost()) {
            listed.remove(place.parent());
          } else if (parent != null
              && hot.reads() + hot.writes() + hot.events() < 1
              && hot.cost() < NEGLIGIBLE * parent.cost()) {
            listed.remove(place);
          }
        });
    return Measure.LOAD.rank(
        Stream.of(Measure.values())
            .flatMap(each -> each.rank(listed.values()).stream().limit(KEPT_OF_A_MEASURE))
            .distinct()
            .toList());
  }

  private static HotPath of(Place place, List<Flow> flows) {
    return new HotPath(
        place.api(),
        place.path(),
        place.isPrefix(),
        rate(flows, "read"),
        rate(flows, "write"),
        rate(flows, "event"),
        sum(flows, Flow::bytesPerSecond),
        Share.of(flows).stream().limit(KEPT_SHARES).toList());
  }

  private static double rate(List<Flow> flows, String kind) {
    return sum(flows, each -> each.kind().equals(kind) ? each.perSecond() : 0);
  }

  private static double sum(List<Flow> flows, ToDoubleFunction<Flow> amount) {
    return flows.stream().mapToDouble(amount).sum();
  }

  private static double rounded(double rate) {
    return Math.round(100 * rate) / 100.0;
  }

  double cost() {
    return 1024 * (reads + writes + events) + bytes;
  }

  /** Returns the path; a prefix ends in {@code *}. */
  public String name() {
    return isPrefix ? path + "*" : api.shown(path);
  }

  Object json() {
    return Json.object(
        "api",
        api.word(),
        "path",
        path,
        "isPrefix",
        isPrefix,
        "readsPerSecond",
        rounded(reads),
        "writesPerSecond",
        rounded(writes),
        "eventsPerSecond",
        rounded(events),
        "bytesPerSecond",
        Math.round(bytes),
        "shares",
        shares.stream().map(Share::json).toList());
  }
}
