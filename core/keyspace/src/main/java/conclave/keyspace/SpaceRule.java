package conclave.keyspace;

/** Decides on the leader whether there is space for a change. */
public interface SpaceRule {
  enum Verdict {
    FITS,
    /** Only this request gets {@link Refusal#NO_SPACE}. */
    REFUSED,
    /** All puts get it, until a client clears the alarm. */
    ALARM
  }

  Verdict judge(Keyspace before, Effect effect, Keyspace next);

  /** etcd's rule: growth beyond a quota raises the alarm. */
  static SpaceRule quota(long quotaBytes) {
    return (before, effect, next) ->
        next.sizeBytes() > Math.max(quotaBytes, before.sizeBytes()) ? Verdict.ALARM : Verdict.FITS;
  }
}
