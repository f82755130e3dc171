package conclave.replica;

import conclave.replica.admission.Work;

/**
 * What every front end passes to {@code Replica.submit}: a request with its tenant, its cost and
 * the place for its answer.
 */
public sealed interface ClientRequest extends Work permits Submission, KeyCall {
  /** Whether the request waits for its tenant's turn while the ensemble is busy. */
  boolean takesTurns();

  /** The request has waited for its turn. Called by the replica, before the answer. */
  void waited(long ms);
}
