package conclave.failover;

/**
 * The lock or the breadcrumb.
 *
 * @param czxid the zxid of its creation; the czxid of the lock is the fencing token
 * @param version the version of its data
 * @param owner the session that owns the znode if it is ephemeral; else 0
 * @param data the {@link Identity} of its writer
 */
record Znode(long czxid, int version, long owner, String data) {}
