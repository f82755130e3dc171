package conclave.failover;

/**
 * The arguments of a hook.
 *
 * @param token the czxid of the lock for {@code becomeActive}; else that of the last lock that this
 *     node held, or 0
 * @param breadcrumbVersion the version of the breadcrumb; -1 for none
 * @param active the data of the lock's holder; empty if unknown
 */
record HookContext(long token, int breadcrumbVersion, String active) {}
