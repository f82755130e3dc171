package conclave.bench;

/** The servers to compare. */
enum Implementation {
  APACHE("Apache"),
  CONCLAVE("Conclave"),

  /** Another build of Conclave. */
  BASELINE("Baseline"),

  ETCD("etcd");

  private final String title;

  Implementation(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }
}
