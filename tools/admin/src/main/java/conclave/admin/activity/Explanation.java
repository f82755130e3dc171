package conclave.admin.activity;

import conclave.protocol.status.Prefixes;
import conclave.report.Client;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The fewest columns that explain most of an amount: a path or prefix, and clients.
 *
 * @param place a prefix ends in an ellipsis; empty if no path explains it
 * @param hosts addresses with their users, the heaviest first
 * @param rows those with these columns
 * @param client null unless it is a single one
 */
record Explanation(
    String place, List<String> hosts, List<Series> rows, double amount, @Nullable Client client) {
  /** A path with this share is named instead of its prefix. */
  private static final double DOMINANT = 0.8;

  /** A path or a client with this share is worth its name. */
  private static final double HEAVY = 0.15;

  /** Heavy clients are named alone if they have this share together. */
  private static final double MOST = 0.6;

  private static final int MAX_NAMED = 3;

  /** Returns several if they have nothing in common, the largest first. Weights may be negative. */
  static List<Explanation> of(List<Series> rows, ToDoubleFunction<Series> weight) {
    Map<Series, Double> weights = new HashMap<>();
    rows.forEach(row -> weights.put(row, weight.applyAsDouble(row)));
    ToDoubleFunction<Series> known = row -> weights.getOrDefault(row, 0.0);
    Group all = Group.of("", rows, known);
    return all.amount > 0 ? below(all, 0, all.amount, known) : List.of();
  }

  /** Also explains what the largest explanations leave, as long as that has this amount. */
  static List<Explanation> of(List<Series> rows, ToDoubleFunction<Series> weight, double least) {
    List<Explanation> all = new ArrayList<>(of(rows, weight));
    for (int round = 0; round < MAX_NAMED; round++) {
      Set<Series> explained =
          all.stream().flatMap(each -> each.rows.stream()).collect(Collectors.toSet());
      List<Explanation> next =
          of(rows.stream().filter(row -> !explained.contains(row)).toList(), weight).stream()
              .filter(each -> each.amount >= least && all.stream().noneMatch(each::overlaps))
              .toList();
      if (!all.addAll(next)) {
        break;
      }
    }
    return all;
  }

  private record Group(String name, List<Series> rows, double amount) {
    static Group of(String name, List<Series> rows, ToDoubleFunction<Series> weight) {
      return new Group(name, rows, rows.stream().mapToDouble(weight).sum());
    }

    /** The heaviest comes first. */
    List<Group> by(Function<Series, String> column, ToDoubleFunction<Series> weight) {
      return rows.stream().collect(Collectors.groupingBy(column)).entrySet().stream()
          .map(each -> of(each.getKey(), each.getValue(), weight))
          .sorted(Comparator.comparingDouble(Group::amount).reversed().thenComparing(Group::name))
          .toList();
    }
  }

  private static List<Explanation> below(
      Group place, int depth, double total, ToDoubleFunction<Series> weight) {
    List<Group> heavy =
        place.by(row -> depth < row.places.size() ? row.places.get(depth) : "", weight).stream()
            .filter(each -> !each.name.isEmpty() && each.amount >= HEAVY * total)
            .limit(MAX_NAMED)
            .toList();
    if (!heavy.isEmpty() && heavy.get(0).amount >= DOMINANT * total) {
      return below(heavy.get(0), depth + 1, total, weight);
    }
    List<Explanation> parts =
        heavy.stream()
            .flatMap(each -> below(each, depth + 1, each.amount, weight).stream())
            .toList();
    boolean haveOtherClients =
        parts.size() > 1 && Collections.disjoint(parts.get(0).hosts, parts.get(1).hosts);
    double share = sum(heavy) / total;
    return depth == 0 && share >= MOST || haveOtherClients && share >= DOMINANT
        ? parts
        : List.of(withClients(place, weight));
  }

  private static Explanation withClients(Group place, ToDoubleFunction<Series> weight) {
    List<Group> all = place.by(row -> row.host, weight);
    List<Group> heavy = all.stream().filter(each -> each.amount >= HEAVY * place.amount).toList();
    // A crowd has the hosts that come near the one in the middle of its load.
    int middle = 0;
    for (double left = place.amount / 2 - all.get(0).amount;
        left > 0 && middle + 1 < all.size(); ) {
      left -= all.get(++middle).amount;
    }
    double least = HEAVY * all.get(middle).amount;
    List<Group> hosts =
        heavy.size() <= MAX_NAMED && sum(heavy) >= MOST * place.amount
            ? heavy
            : all.stream().filter(each -> each.amount >= least).toList();
    return new Explanation(
        place.name,
        hosts.stream().map(Group::name).toList(),
        hosts.stream().flatMap(each -> each.rows.stream()).toList(),
        sum(hosts),
        hosts.size() == 1 ? clientOf(hosts.get(0), weight) : null);
  }

  private static @Nullable Client clientOf(Group host, ToDoubleFunction<Series> weight) {
    Group connection = host.by(row -> row.columns.client().address(), weight).get(0);
    Client client = connection.rows.get(0).columns.client();
    return client.isOther()
        ? null
        : connection.amount >= DOMINANT * host.amount ? client : client.withoutConnection();
  }

  private static double sum(List<Group> groups) {
    return groups.stream().mapToDouble(Group::amount).sum();
  }

  Columns columns() {
    return rows.get(0).columns;
  }

  boolean isCrowd() {
    return hosts.size() > MAX_NAMED || hosts.contains(Client.OTHER.name());
  }

  /** Returns the path, or the prefix without its ellipsis. */
  String path() {
    return place.endsWith(Prefixes.MORE) ? place.substring(0, place.length() - 1) : place;
  }

  /** Returns the path; a prefix ends in {@code *}. */
  String pathText() {
    return place.endsWith(Prefixes.MORE) ? path() + "*" : place;
  }

  /** Whether both have a client in common, and one's path contains the other's. */
  boolean overlaps(Explanation other) {
    return columns().api() == other.columns().api()
        && (isCrowd() && other.isCrowd() || !Collections.disjoint(hosts, other.hosts))
        && (path().startsWith(other.path()) || other.path().startsWith(path()));
  }

  /** Names a few clients, or what a crowd has in common. */
  String clientsText() {
    if (!isCrowd()) {
      return client == null ? String.join(" and ", hosts) : client.name();
    }
    List<Client> known =
        rows.stream()
            .map(each -> each.columns.client().withoutConnection())
            .filter(each -> !each.isOther())
            .toList();
    TreeSet<String> addresses =
        known.stream().map(Client::address).collect(Collectors.toCollection(TreeSet::new));
    List<String> users = known.stream().map(Client::user).distinct().toList();
    List<String> details = known.stream().map(Client::details).distinct().toList();
    if (hosts.contains(Client.OTHER.name())) {
      return "many clients"
          + hosts.stream()
              .filter(each -> !each.equals(Client.OTHER.name()))
              .findFirst()
              .map(each -> ", such as " + each)
              .orElse("");
    }
    if (addresses.size() == 1) {
      return (users.size() < details.size() ? details.size() + " clients" : users.size() + " users")
          + " on "
          + addresses.first();
    }
    String common =
        addresses
            .first()
            .substring(
                0,
                Arrays.mismatch(addresses.first().toCharArray(), addresses.last().toCharArray()));
    String network = common.replaceFirst("[^.:]*$", "");
    return addresses.size()
        + " hosts"
        + (network.isEmpty() ? "" : " in " + network + "*")
        + (details.size() == 1 ? details.get(0) : "");
  }
}
