package conclave.replica.tracking;

import conclave.replica.Client;
import conclave.replica.Delivery;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The connection that each session has at this member, and the connections that are closing.
 *
 * <p>Nothing here depends on a leader, so it can outlive a term. {@link SessionTable} has the state
 * that ends with the term. Belongs to the replica's thread.
 */
final class SessionConnections {
  private final Map<Long, Client> bySession = new HashMap<>();

  /** Connections that were told to close and haven't been detached yet. */
  private final Set<Client> closed = new HashSet<>();

  /** Gives a session to a connection. Doesn't close the session's previous connection. */
  void attach(long sessionId, Client client) {
    bySession.put(sessionId, client);
  }

  /** Forgets a connection that has ended. Returns whether it had the session. */
  boolean detach(long sessionId, Client client) {
    closed.remove(client);
    return bySession.remove(sessionId, client);
  }

  /** Takes a session from its connection, and closes the connection unless it is {@code keep}. */
  @SuppressWarnings("ReferenceEquality")
  void remove(long sessionId, @Nullable Client keep) {
    Client client = bySession.remove(sessionId);
    if (client != null && client != keep) {
      close(client);
    }
  }

  /** Closes a session's connection, which has the session until it is detached or replaced. */
  void closeConnectionOf(long sessionId) {
    Client client = bySession.get(sessionId);
    if (client != null) {
      close(client);
    }
  }

  void closeIf(Predicate<Client> which) {
    bySession.values().stream().filter(which).toList().forEach(this::close);
  }

  /** Tells a connection to close, at most once. */
  void close(Client client) {
    if (closed.add(client)) {
      client.deliver(new Delivery.Close(client));
    }
  }

  /** Whether the connection was told to close. What it still sends is too late. */
  boolean isClosed(Client client) {
    return !closed.isEmpty() && closed.contains(client);
  }

  /** Returns the connection that has the session, also if it is closing; or null. */
  @Nullable Client of(long sessionId) {
    return bySession.get(sessionId);
  }

  /** The sessions whose connections are open. */
  List<Long> openSessions() {
    return bySession.entrySet().stream()
        .filter(each -> !isClosed(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
