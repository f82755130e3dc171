package conclave.server.activity;

/**
 * Asks for the largest subtrees or prefixes.
 *
 * @param depth the levels below the start
 * @param hasLeaves whether single znodes and keys are listed, too
 */
public record SizeQuery(int depth, int limit, boolean hasLeaves) {}
