package conclave.server.config;

/**
 * A password. {@link #toString} doesn't contain it, so that it doesn't get into messages or logs.
 */
public record Secret(String text) {

  @Override
  public String toString() {
    return "****";
  }
}
