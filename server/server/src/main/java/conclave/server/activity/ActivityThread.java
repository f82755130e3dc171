package conclave.server.activity;

import conclave.report.Api;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds the {@link ActivityLog}: takes its inbox, notices pauses, and surveys the sizes of the
 * data.
 */
public final class ActivityThread implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ActivityThread.class);

  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long CLOSE_MS = 1_000;
  private static final long SURVEY_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Each znode or key delays the next survey, so that surveys take less than 1 % of a core. */
  private static final long NANOS_PER_ITEM = 20_000;

  private final ActivityLog log;
  private final BiFunction<Api, SizeQuery, List<Size>> sizes;
  private final Function<Map<Api, List<Size>>, Map<Flow, Flow.Amount>> census;
  private final LongSupplier checkLimits;
  private final Thread thread = new Thread(this::run, "conclave-activity");
  private volatile boolean isClosed;

  /**
   * @param sizes returns the sizes of all znodes or keys; none while this member has no data
   * @param census returns the table's rows for the data with these sizes
   * @param checkLimits returns the nanoseconds until its next call
   */
  public ActivityThread(
      ActivityLog log,
      BiFunction<Api, SizeQuery, List<Size>> sizes,
      Function<Map<Api, List<Size>>, Map<Flow, Flow.Amount>> census,
      LongSupplier checkLimits) {
    this.checkLimits = checkLimits;
    this.census = census;
    this.log = log;
    this.sizes = sizes;
    thread.setDaemon(true);
  }

  public void start() {
    thread.start();
  }

  private void run() {
    long surveyNanos = System.nanoTime();
    long limitsNanos = surveyNanos;
    try {
      while (!isClosed) {
        if (System.nanoTime() - limitsNanos >= 0) {
          log.tick(TimeUnit.DAYS.toNanos(1));
          limitsNanos = System.nanoTime() + checkLimits.getAsLong();
        }
        if (System.nanoTime() - surveyNanos >= 0) {
          log.tick(TimeUnit.DAYS.toNanos(1));
          surveyNanos = survey();
        }
        log.tick(TICK_NANOS);
        LockSupport.parkNanos(TICK_NANOS);
      }
    } catch (RuntimeException e) {
      LOG.error("Internal error in the lists of `conclave top`; please report the stack trace.", e);
    }
  }

  /** Returns when the next survey is due. */
  private long survey() {
    long items = 0;
    Map<Api, List<Size>> all = new EnumMap<>(Api.class);
    for (Api api : Api.values()) {
      List<Size> found = sizes.apply(api, Growth.SURVEY);
      if (!found.isEmpty()) {
        log.surveyed(api, found);
        all.put(api, found);
        items += found.get(0).count();
      }
    }
    if (all.containsKey(Api.ZNODES)) {
      log.measured(census.apply(all));
    }
    return System.nanoTime() + Math.max(SURVEY_NANOS, items * NANOS_PER_ITEM);
  }

  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(thread);
    try {
      thread.join(CLOSE_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
