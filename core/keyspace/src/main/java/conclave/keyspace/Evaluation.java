package conclave.keyspace;

/**
 * What the leader makes of a request.
 *
 * @param change for the log
 * @param next the keyspace after the change
 */
public record Evaluation(Reply reply, Change change, Keyspace next) {}
