package conclave.server.status;

import conclave.protocol.Paths;
import conclave.protocol.tenant.TenantLimit;
import conclave.server.activity.Event;
import conclave.server.activity.Names;
import conclave.server.admin.Counter;
import conclave.server.admin.LogRate;
import conclave.server.admin.Recorder;
import conclave.server.admin.ServerMetrics;
import conclave.server.capacity.LimitKey;
import conclave.server.capacity.RefusalInbox;
import conclave.state.Notices;
import java.util.Locale;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and counts what the state machine reports. */
public final class LoggedNotices implements Notices {
  private static final Logger LOG = LoggerFactory.getLogger("conclave.server.LoggedNotices");

  /** Limits the messages, because a client may exceed its quota with every request. */
  private final LogRate quotas;

  private final LogRate tenants;
  private final LogRate limits;
  private final LongSupplier nanos;
  private final RefusalInbox refusals;

  /**
   * Used only under its own lock, because recovery, the replica and a restore report from different
   * threads.
   */
  private final Recorder recorder;

  /** Limits the messages, because a replica that has diverged reports every transaction. */
  private final LogRate digests;

  /**
   * @param nanos monotonic time
   */
  public LoggedNotices(LongSupplier nanos, ServerMetrics metrics) {
    this.recorder = metrics.newRecorder();
    this.refusals = metrics.refusals();
    this.nanos = nanos;
    this.quotas = new LogRate(nanos);
    this.tenants = new LogRate(nanos);
    this.limits = new LogRate(nanos);
    this.digests = new LogRate(nanos);
  }

  @Override
  public void quotaExceeded(String prefix, String what, boolean hard, long wouldBe, long limit) {
    refusals.add(new LimitKey(LimitKey.Owner.QUOTA, prefix, what), hard ? 1 : 0);
    long others = quotas.next();
    if (others >= 0) {
      LOG.warn(
          "Quota exceeded at {}: {}={}, {} limit {}.{}",
          prefix,
          what,
          wouldBe,
          hard ? "hard" : "soft",
          limit,
          LogRate.andMore(others));
      list(
          others,
          "A write exceeds the %s quota %s=%s of %s"
              .formatted(hard ? "hard" : "soft", what, limit, prefix));
    }
  }

  @Override
  public void limitsMalformed(long sessionId, String path) {
    warn(
        quotas,
        "Refused the data of %s from session 0x%s: a name, a key or a number in it is wrong. See docs/operate/tenants.md"
            .formatted(
                Names.shortened(path.replaceFirst("(/digest:[^:]*:).*", "$1***")),
                Long.toHexString(sessionId)));
  }

  @Override
  public void tenantRefused(String tenant, TenantLimit what, long wouldBe, long limit) {
    refusals.add(new LimitKey(LimitKey.Owner.TENANT, tenant, what.key()), 1);
    warn(
        tenants,
        "Refused a write of tenant %s: its %s would be %s, the limit is %s"
            .formatted(tenant, what.key(), wouldBe, limit));
  }

  @Override
  public void treeRefused(long sessionId, String branch, String what, long wouldBe, long limit) {
    refusals.add(LimitKey.ofBranch(branch), 1);
    String place =
        branch.equals(Paths.ROOT) ? "" : " with the large branch " + Names.shortened(branch);
    limitExceeded(sessionId, what + place, wouldBe, limit);
  }

  @Override
  public void keysRefused(String what, long wouldBe, long limit) {
    refusals.add(LimitKey.KEYS, 1);
    Notices.super.keysRefused(what, wouldBe, limit);
  }

  private void warn(LogRate rate, String text) {
    long others = rate.next();
    if (others >= 0) {
      LOG.warn("{}.{}", text, LogRate.andMore(others));
      list(others, text);
    }
  }

  @Override
  public void limitExceeded(long sessionId, String what, long wouldBe, long limit) {
    long others = limits.next();
    if (others >= 0) {
      LOG.warn(
          "Refused a request of session 0x{}: {} would be {}, the limit is {}{}",
          Long.toHexString(sessionId),
          what,
          wouldBe,
          limit,
          others == 0 ? "" : "." + LogRate.andMore(others));
      list(
          others,
          String.format(
              Locale.ROOT,
              "Refused a request of session 0x%x: the limit is %s for %s",
              sessionId,
              limit,
              what));
    }
  }

  @Override
  public void digestMismatch(long zxid, long expected, long actual) {
    synchronized (recorder) {
      recorder.count(Counter.DIGEST_MISMATCHES_COUNT);
    }
    long others = digests.next();
    if (others >= 0) {
      LOG.error(
          "Data digest mismatch at zxid 0x{}: local {}, expected {}. This replica has diverged, or"
              + " its files were modified.{}",
          Long.toHexString(zxid),
          Long.toHexString(actual),
          Long.toHexString(expected),
          LogRate.andMore(others));
    }
  }

  private void list(long others, String text) {
    recorder.activity().happened(Event.at(Event.Kind.LIMIT, nanos.getAsLong(), 1 + others, text));
  }
}
