package conclave.keyspace;

import java.util.List;

/**
 * Events of whole revisions, in their order.
 *
 * @param nextRevision where to continue; there are no other events before it
 */
public record EventBatch(List<Event> events, long nextRevision) {}
