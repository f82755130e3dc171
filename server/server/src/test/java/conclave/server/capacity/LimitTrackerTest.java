package conclave.server.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.status.Problem;
import conclave.report.Api;
import conclave.server.activity.Size;
import conclave.server.capacity.LimitKey.Owner;
import conclave.server.capacity.LimitTracker.Reading;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LimitTrackerTest {
  private static final LimitKey SHOP = new LimitKey(Owner.TENANT, "shop", "bytes");
  private static final List<Place> ROOT = List.of(new Place(Api.ZNODES, "/"));

  private final RefusalInbox refusals = new RefusalInbox();
  private Function<Place, List<Size>> sizes = _ -> List.of();
  private final LimitTracker tracker = new LimitTracker(refusals, place -> sizes.apply(place));
  private LimitReport report = LimitReport.NONE;
  private long second;

  private void runUntil(long end, LongFunction<List<Reading>> readings) {
    for (; second < end; second += 3) {
      List<LimitUse> uses = tracker.update(readings.apply(second), 1000 * second);
      report = new LimitReport(uses, List.of(), Place::path);
    }
  }

  private List<String> texts(Disclosure reader) {
    return LimitProblems.of(report, reader).stream().map(Problem::text).toList();
  }

  private static Size size(String path, long bytes) {
    return new Size(path, 1, bytes);
  }

  @Test
  void aForecastNamesThePathThatGrowsAndNotTheLargest() {
    sizes =
        _ ->
            List.of(
                size("/", 20_000 + second),
                size("/rmstore", 20_000),
                size("/svc", second),
                size("/svc/queue", second),
                size("/svc/queue/one-of-two", second / 2));

    runUntil(5_000, now -> List.of(new Reading(LimitKey.TREE, 20_000 + now, 36_000, ROOT)));

    assertThat(texts(Place::path))
        .containsExactly("the tree is full in about 3 hours (maxTreeBytes); /svc/queue grows");
    assertThat(texts(Disclosure.NOTHING))
        .startsWith("the tree is full in about 3 hours (maxTreeBytes); a hidden path grows")
        .hasSize(2);
  }

  @Test
  void forecastsOfTheKeysAndOfATenantNameThePrefix() {
    sizes =
        place ->
            place.api() == Api.ZNODES
                ? List.of(size("/shop", 5))
                : List.of(size(place.path(), second), size("shop/jobs/", second));
    List<Place> places = List.of(new Place(Api.ZNODES, "/shop"), new Place(Api.KEYS, "shop/"));

    runUntil(
        90,
        now ->
            List.of(
                new Reading(SHOP, now, 160, places),
                new Reading(LimitKey.KEYS, now, 200, List.of(new Place(Api.KEYS, "")))));

    assertThat(texts(Place::path))
        .containsExactly(
            "tenant shop is full in about a minute (bytes); the prefix shop/jobs/ grows",
            "the space for keys is full in about 2 minutes (etcdQuotaBackendBytes); the prefix shop/jobs/ grows");
  }

  @Test
  void growthAllOverTheTreeNamesNoPath() {
    sizes = _ -> List.of(size("/", 100 * second), size("/a", second), size("/b", second));

    runUntil(90, now -> List.of(new Reading(LimitKey.TREE, 100 * now, 20_000, ROOT)));

    assertThat(texts(Place::path))
        .containsExactly("the tree is full in about 2 minutes (maxTreeBytes)");
  }

  @Test
  void aRefusalIsReportedForAMinuteAndStaysCounted() {
    LongFunction<List<Reading>> readings = _ -> List.of(new Reading(SHOP, 10, 100, List.of()));
    refusals.add(SHOP, 2);
    refusals.add(LimitKey.ofBranch("/svc/queue"), 1);

    runUntil(60, readings);
    assertThat(texts(Place::path))
        .containsExactly(
            "the tree is full (maxTreeBytes), and refuses writes in /svc/queue",
            "tenant shop: writes are refused by its limit bytes=100");

    runUntil(63, readings);
    assertThat(texts(Place::path)).isEmpty();
    assertThat(report.uses()).extracting(LimitUse::refusals).containsExactly(2L);
  }

  @Test
  void theFullestOfThousandsOfQuotasAreNamedAndTheRestIsCounted() {
    runUntil(
        1,
        _ ->
            IntStream.range(0, 3_400)
                .mapToObj(i ->
                    new Reading(
                        new LimitKey(Owner.QUOTA, "/q" + i, "count"), i - 3_300, 100, List.of()))
                .toList());

    assertThat(texts(Place::path))
        .hasSize(11)
        .startsWith("the quota on /q3399 uses 99 % of its limit count=100")
        .endsWith("and 10 more of this kind; see the metrics");
  }
}
