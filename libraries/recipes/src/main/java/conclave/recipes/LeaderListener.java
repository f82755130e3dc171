package conclave.recipes;

/** Receives this candidate's terms, on the client's thread. */
public interface LeaderListener {
  /** The candidate leads. */
  void elected(Held term);

  /** The candidate has lost the leadership without resigning. */
  void deposed(Held term, Loss why);
}
