package conclave.console.web;

/** The console's limits, which the description in openapi.json states. */
public final class Limits {
  public static final int BODY_BYTES = 8 << 20;

  /** For the bodies of all requests that are arriving or being served. */
  public static final int ALL_BODIES_BYTES = 32 << 20;

  public static final int URL_BYTES = 32 << 10;

  /** For the path of a POST or PUT, which may create its ancestors. */
  public static final int LEVELS = 1_000;

  public static final int STREAMS = 10_000;
  public static final int CONNECTIONS = STREAMS + 1_000;
  public static final int PATHS_PER_STREAM = 100;
  public static final int WATCHED_PATHS = 20_000;
  public static final int SESSIONS = 200;
  public static final int CLAIMS_PER_SESSION = 1_000;
  public static final int LOGINS = 1_000;

  /** Different credentials in use at one time; each has a connection to a server. */
  public static final int IDENTITIES = 24;

  public static final int OPERATIONS = 1_000;
  public static final int PAGE_ITEMS = 1_000;
  public static final int SEARCH_HITS = 100;

  /** After this time, a search returns what it has found, and where to continue. */
  public static final int SEARCH_MS = 2_000;

  /** For a recursive deletion or an undo. */
  public static final int SUBTREE_ZNODES = 250_000;

  /** For a request to a server. */
  public static final int REQUEST_MS = 10_000;

  public static final int WAIT_MS = 600_000;

  private Limits() {}
}
