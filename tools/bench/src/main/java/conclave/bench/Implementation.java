package conclave.bench;

/** The servers to compare. */
enum Implementation {
  APACHE("Apache"),
  CONCLAVE("Conclave"),

  /** Another build of Conclave. */
  BASELINE("Baseline");

  private final String title;

  Implementation(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }
}
