package conclave.replica;

/** Which clients a member serves. */
public enum Serving {
  /** The member has no leader. Connections of clients are closed. */
  NONE,
  /** There is no quorum. Clients that accept a read-only server may read. */
  READ_ONLY,
  ALL;

  /**
   * @deprecated use {@link #NONE}
   */
  @Deprecated(since = "0.3.0")
  public static final Serving NOBODY = NONE;

  /**
   * @deprecated use {@link #READ_ONLY}
   */
  @Deprecated(since = "0.3.0")
  public static final Serving READERS = READ_ONLY;

  /**
   * @deprecated use {@link #ALL}
   */
  @Deprecated(since = "0.3.0")
  public static final Serving EVERYBODY = ALL;
}
