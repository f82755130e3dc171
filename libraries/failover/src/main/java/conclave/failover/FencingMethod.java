package conclave.failover;

/**
 * A method to fence the old active node.
 *
 * @param name the key of the method in the configuration
 */
record FencingMethod(String name, Call call) {}
