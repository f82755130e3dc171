package conclave.cli.coordination;

/** The action when the session is about to expire. The names are option values. */
enum OnLoss {
  /** Send SIGTERM, then SIGKILL before the session can expire. */
  kill,
  /** Send only SIGTERM. */
  term,
  /** Let the command continue. */
  ignore
}
