package conclave.admin.subtree;

/** A kind of write to a znode. Those of one znode are made in this order. */
public enum Action {
  CREATE("create"),
  /** Precedes the data, so that new data is never less protected than its original. */
  SET_ACL("setAcl"),
  SET_DATA("set"),
  /** Raises the next sequence number of the znode's children. */
  SET_COUNTER("setCounter"),
  DELETE("delete");

  private final String word;

  Action(String word) {
    this.word = word;
  }

  /** Its name in plans. */
  public String word() {
    return word;
  }
}
