package conclave.compat;

/** A request's type and body, with a label for messages. */
record Request(int type, byte[] body, String label) {
  @Override
  public String toString() {
    return label;
  }
}
