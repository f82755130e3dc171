package conclave.server.http;

/** Samples in Prometheus's text format, family after family. */
final class PrometheusText {
  private final StringBuilder out = new StringBuilder(64 * 1024);

  /** Begins the samples of one name. */
  void family(String name, String type) {
    out.append("# HELP ").append(name).append(' ').append(name).append('\n');
    out.append("# TYPE ").append(name).append(' ').append(type).append('\n');
  }

  /**
   * @param labels names and values in turn
   */
  void sample(String name, double value, String... labels) {
    out.append(name);
    for (int i = 0; i + 1 < labels.length; i += 2) {
      out.append(i == 0 ? '{' : ',').append(labels[i]).append("=\"");
      out.append(labels[i + 1].replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"));
      out.append('"');
    }
    out.append(labels.length == 0 ? " " : "} ").append(value).append('\n');
  }

  /** Writes a gauge with a single sample. */
  void gauge(String name, double value, String... labels) {
    family(name, "gauge");
    sample(name, value, labels);
  }

  /** Writes a counter with a single sample. */
  void counter(String name, double value) {
    family(name, "counter");
    sample(name, value);
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
