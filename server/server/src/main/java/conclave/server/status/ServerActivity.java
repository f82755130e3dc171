package conclave.server.status;

import conclave.server.activity.ActivityLog;
import conclave.server.activity.ActivityThread;
import conclave.server.activity.Pauses;
import conclave.server.admin.Recorder;
import conclave.server.admin.Summary;
import conclave.server.capacity.LimitReport;
import conclave.server.http.ActivityPages;
import conclave.server.http.AdminAccess;
import conclave.server.loop.DataSizes;
import conclave.server.transport.IoLoops;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Connects the lists of activity with their thread and their pages. */
public final class ServerActivity implements AutoCloseable {
  // Many limits are read less often, but several times in each period of a forecast.
  private static final int LIMITS_PER_MS = 2;
  private static final int MIN_PERIOD_MS = 1_000;
  private static final int MAX_PERIOD_MS = 5_000;

  private final ActivityThread thread;
  private final ActivityPages pages;

  public ServerActivity(ServerStatus view, AdminAccess access, IoLoops loops) {
    // Only the holder of the log's lock uses the recorder.
    Recorder recorder = view.metrics().newRecorder();
    Pauses pauses =
        new Pauses(
            ServerActivity::collectionMs, ms -> recorder.record(Summary.JVM_PAUSE_TIME_MS, ms));
    ActivityLog log = new ActivityLog(view.metrics().activity(), pauses, System::nanoTime);
    DataCensus census = new DataCensus(access.tree());
    NearLimits limits = new NearLimits(view, access.tree(), loops);
    LimitSurvey survey = new LimitSurvey(view, access.tree(), access.disclosureWithoutLogin());
    this.thread =
        new ActivityThread(
            log,
            new DataSizes(access.tree())::survey,
            sizes -> {
              limits.check(sizes);
              return census.rows(sizes);
            },
            () -> {
              LimitReport report = survey.read();
              view.limits(report);
              return TimeUnit.MILLISECONDS.toNanos(
                  Math.clamp(report.uses().size() / LIMITS_PER_MS, MIN_PERIOD_MS, MAX_PERIOD_MS));
            });
    this.pages = new ActivityPages(log, view, access, loops::origins);
  }

  private static long collectionMs() {
    long ms = 0;
    for (GarbageCollectorMXBean collector : Collectors.PAUSING) {
      ms += collector.getCollectionTime();
    }
    return ms;
  }

  /** Loaded on the activity thread, so that the start doesn't wait for it. */
  private static final class Collectors {
    static final List<GarbageCollectorMXBean> PAUSING =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(each -> !each.getName().endsWith("Cycles"))
            .toList();
  }

  public void start() {
    thread.start();
  }

  public ActivityPages pages() {
    return pages;
  }

  @Override
  public void close() {
    thread.close();
    pages.close();
  }
}
