package conclave.console.ensemble;

import conclave.admin.activity.Answer;
import conclave.admin.connection.Target;
import conclave.admin.tenant.TenantUsage;
import conclave.report.Tenants;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Asks the members what the tenants use. Rates are averages since a recent reading, so that no
 * request waits for a measurement. Thread-safe.
 */
final class TenantMeter {
  private static final double LEAST_SECONDS = 1;
  private static final double MOST_SECONDS = 60;

  /**
   * @param gaps sentences that say why use is missing
   */
  record Reading(TenantUsage usage, List<String> gaps) {
    static final Reading NONE = new Reading(TenantUsage.of(List.of()), List.of());
  }

  private record Sample(List<Answer<Tenants>> answers, long nanos) {
    double secondsSince(Sample other) {
      return (nanos - other.nanos) / 1e9;
    }

    List<String> servers() {
      return answers.stream().map(Answer::server).toList();
    }
  }

  private final Members members;

  /** Two samples, so that a reading just after another one still has a base for its rates. */
  private Sample older = new Sample(List.of(), System.nanoTime());

  private Sample newer = older;

  TenantMeter(Members members) {
    this.members = members;
  }

  /** Blocks until the members have answered. */
  Reading read(UnaryOperator<Target> login) {
    List<Answer<Tenants>> answers =
        ActivityApi.clientOf(members.all(), login.apply(members.target())).tenants();
    Sample now = new Sample(answers, System.nanoTime());
    Sample base = baseFor(now);
    double seconds = now.secondsSince(base);
    return new Reading(
        seconds <= MOST_SECONDS && base.servers().equals(now.servers())
            ? TenantUsage.of(base.answers(), answers, seconds)
            : TenantUsage.of(answers),
        answers.stream().map(Answer::gap).filter(Objects::nonNull).toList());
  }

  private synchronized Sample baseFor(Sample now) {
    if (newer.answers().isEmpty() || now.secondsSince(newer) >= LEAST_SECONDS) {
      older = newer;
      newer = now;
    }
    return older;
  }
}
