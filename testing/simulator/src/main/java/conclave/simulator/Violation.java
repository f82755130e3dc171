package conclave.simulator;

/** A guarantee was broken. An Error, so that no production code on the way catches it. */
public final class Violation extends Error {
  private static final long serialVersionUID = 1L;

  private final String guarantee;

  public Violation(String guarantee, String details) {
    super(guarantee + ": " + details);
    this.guarantee = guarantee;
  }

  Violation(String guarantee, String details, Throwable cause) {
    super(guarantee + ": " + details, cause);
    this.guarantee = guarantee;
  }

  /** The broken guarantee, in words that are the same for all of its violations. */
  public String guarantee() {
    return guarantee;
  }
}
