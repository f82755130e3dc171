package conclave.server.status;

/** The server's version. */
public final class Version {
  /**
   * The version in four-letter words. Tools compare its first number with the ZooKeeper version
   * that a feature needs, so it is that of the equivalent ZooKeeper. Conclave's own version
   * follows.
   */
  static final String LINE = "3.9.6-conclave-" + number() + ", built on " + builtOn();

  private Version() {}

  /** Conclave's version. */
  public static String number() {
    String version = Version.class.getPackage().getImplementationVersion();
    return version == null ? "development" : version;
  }

  private static String builtOn() {
    String time = Version.class.getPackage().getImplementationVendor();
    return time == null ? "an unknown date" : inZooKeepersFormat(time);
  }

  /**
   * Converts {@code 2026-01-31T12:34:56Z} to {@code 2026-01-31 12:34 UTC}; returns other text
   * unchanged.
   */
  static String inZooKeepersFormat(String time) {
    return time.replaceFirst("^([0-9-]{10})T([0-9]{2}:[0-9]{2}):[0-9.]+Z$", "$1 $2 UTC");
  }
}
