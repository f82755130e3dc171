package conclave.replica.session;

/** What client sessions count for a server's metrics. */
public enum SessionFigure {
  CONNECTION_REQUESTS,
  RENEWALS,
  /** Requests that had to wait for the request throttle. */
  THROTTLE_WAITS,
  /** How long one of them has waited, in milliseconds. */
  THROTTLE_QUEUE_TIME_MS,
  /** Requests that were refused because they had waited too long. */
  THROTTLED_REQUESTS,
  /** Requests that have waited for longer than their session lasts. */
  STALE_REQUESTS,
  DROPPED_REQUESTS
}
