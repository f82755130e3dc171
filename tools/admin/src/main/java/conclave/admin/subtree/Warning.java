package conclave.admin.subtree;

/**
 * A way in which a copy can harm an application, although its data is equal.
 *
 * @param kind its name in JSON
 * @param advice how to avoid it
 * @param znodes by their paths at the destination
 */
public record Warning(String kind, String text, String advice, Findings znodes) {}
