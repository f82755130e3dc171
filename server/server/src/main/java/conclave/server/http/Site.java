package conclave.server.http;

/** Creates the pages of one port, in threads that may block. */
interface Site {

  /**
   * The kind of work for a page. Each kind has its own thread, so that a health check never waits
   * behind a snapshot.
   */
  enum Workload {
    /** Metrics and settings for health checks and monitoring. */
    SMALL,
    /** Lists of sessions, watches or connections, which may be long. */
    LISTING,
    /** Snapshots, written or restored. */
    SNAPSHOT
  }

  /** The kind of work for this request; for any thread. */
  default Workload workload(RequestHead request) {
    return Workload.SMALL;
  }

  /** The answer to a request. */
  Page show(RequestHead request);

  /** Whether {@link #receive} handles the request's body; for any thread. */
  default boolean takesBody(RequestHead request) {
    return false;
  }

  /** Accepts or refuses a body, on the thread for snapshots. */
  default UploadDecision receive(RequestHead request) {
    return Page.WRONG_METHOD;
  }
}
