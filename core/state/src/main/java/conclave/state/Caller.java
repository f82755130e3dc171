package conclave.state;

import conclave.protocol.Id;
import java.util.List;

/**
 * The origin of a request.
 *
 * @param sessionId 0 for the server itself
 * @param cxid the request's number in that session
 * @param ids the client's authenticated ids and its address
 */
public record Caller(long sessionId, int cxid, List<Id> ids) {}
