package conclave.client;

import conclave.protocol.EventType;

/**
 * A change reported by a watch.
 *
 * @param zxid the transaction of the change; &minus;1 if the client was disconnected then, or the
 *     server doesn't send it
 */
public record WatchEvent(EventType type, String path, long zxid) {}
