package conclave.server.admin;

/** Values in {@code mntr} that are not measurements. {@link Monitor} reads them. */
public enum TextMetric implements ServerMetric {
  VERSION(Topic.SERVER, "the server's version"),
  SERVER_STATE(Topic.SERVER, "the server's role"),
  PEER_STATE(Topic.ENSEMBLE, "the member's role and phase"),
  OBSERVER_MASTER_ID(Topic.ENSEMBLE, "observer: id of the server that it follows");

  private final Topic topic;
  private final String help;

  TextMetric(Topic topic, String help) {
    this.topic = topic;

    this.help = help;
  }

  @Override
  public Topic topic() {
    return topic;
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
