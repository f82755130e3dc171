package conclave.admin.activity;

import conclave.protocol.status.Prefixes;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A row of the table with its value in each slot: a level, or an amount in a second. */
final class Series {
  final Columns columns;
  final double[] counts;
  final double[] bytes;

  /** The row in the busiest ten seconds that its operation and result had in each slot. */
  final double[] peakCounts;

  final double[] peakBytes;

  /** The address and the user, without the connection. */
  final String host;

  /** Its prefixes, each with an ellipsis, and then its path if it has only one. */
  final List<String> places;

  Series(Columns columns, int slots) {
    this.columns = columns;
    this.counts = new double[slots];
    this.bytes = new double[slots];
    this.peakCounts = new double[slots];
    this.peakBytes = new double[slots];
    this.host = columns.client().withoutConnection().name();
    this.places =
        Stream.concat(
                Prefixes.of(columns.path()).stream().skip(1).map(prefix -> prefix + Prefixes.MORE),
                Stream.of(columns.path()))
            .filter(place -> !Set.of("", Prefixes.MORE, "/" + Prefixes.MORE).contains(place))
            .distinct()
            .toList();
  }
}
