package conclave.failover;

/** An event that is logged and shown in the status. */
record Event(Kind kind, Level level, String text) {
  /** The category, which the history shows. */
  enum Kind {
    HEALTH,
    SESSION,
    ELECTION,
    FENCING,
    SERVICE,
    REQUEST
  }

  /** The severity. */
  enum Level {
    /** An intermediate step. By default, only the history shows it. */
    DETAIL,
    /** The active node has changed, or a request has arrived. */
    NOTICE,
    /** The service is down or at risk. */
    WARNING
  }
}
