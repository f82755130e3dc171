package conclave.admin.activity;

/**
 * A sum that has left its past or passed its floor, in the slots from one to before another.
 *
 * @param before the usual rate, or the level at the beginning; NaN without a past
 * @param peak the slot with the highest value
 */
record Rise(
    Quantity quantity, Explanation explanation, int from, int end, int peak, double before) {
  /** Compares rises of different quantities. */
  double strength() {
    return explanation.amount() / quantity.leastRise;
  }

  /** Whether both show the same clients doing something in the same place at the same time. */
  boolean accompanies(Rise other) {
    return from < other.end && other.from < end && explanation.overlaps(other.explanation);
  }
}
