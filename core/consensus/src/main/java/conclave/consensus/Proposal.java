package conclave.consensus;

import org.jspecify.annotations.Nullable;

/**
 * A transaction before or after it is committed.
 *
 * @param body the encoded header, record and digest, as in the log and in PROPOSAL
 * @param payload an object of the caller, which gets it back on commit
 */
public record Proposal(long zxid, byte[] body, @Nullable Object payload) {}
