package conclave.server.admin;

import conclave.http.Metric;

/** Values in {@code mntr} that are not measurements. {@link Monitor} reads them. */
public enum TextMetric implements Metric {
  VERSION("the server's version"),
  SERVER_STATE("the server's role"),
  PEER_STATE("the member's role and phase"),
  OBSERVER_MASTER_ID("observer: id of the server that it follows");

  private final String help;

  TextMetric(String help) {

    this.help = help;
  }

  @Override
  public Type type() {
    return Type.TEXT;
  }

  @Override
  public String help() {
    return help;
  }
}
