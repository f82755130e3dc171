package conclave.replica;

/**
 * How far a member's log reaches. Operators compare it after a majority is lost.
 *
 * @param lastZxid the last logged transaction, committed or not
 * @param isIncomplete whether the member has lost data, and has no vote
 */
public record LogPosition(long lastZxid, long currentEpoch, boolean isIncomplete) {}
