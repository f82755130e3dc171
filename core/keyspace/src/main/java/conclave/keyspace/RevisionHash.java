package conclave.keyspace;

/** A hash of all keys at a revision, which is the same on all members. */
public record RevisionHash(int hash, long revision, long compactRevision) {}
