package conclave.cli.shell.session;

/** The output format of results. */
public enum Format {
  /** The format of zkCli, which scripts parse. */
  ZKCLI,
  /** One value per line, for commands such as {@code conclave get}. */
  PLAIN,
  JSON,
  /** Results as JSON, and messages as for {@link #PLAIN}. */
  PLAIN_JSON
}
