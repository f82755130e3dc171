package conclave.server.activity;

/** The API that a client uses. */
public enum Api {
  ZNODES,
  KEYS
}
