package conclave.client;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next server. A round tries all servers in random order, to spread the load. Confined
 * to the event loop.
 */
final class ServerList {
  private final Random random;
  private final Deque<InetSocketAddress> left = new ArrayDeque<>();

  /** The result of the latest look-up. */
  private List<InetSocketAddress> known = List.of();

  private boolean begun;
  private @Nullable InetSocketAddress preferred;
  private @Nullable InetSocketAddress avoided;

  ServerList(Random random) {
    this.random = random;
  }

  /** Whether a round has begun, and its end has not been reported. */
  boolean hasBegun() {
    return begun;
  }

  /**
   * Replaces the known addresses with the result of a look-up. Ignores an empty result, since the
   * servers may be reachable without DNS.
   */
  void found(List<InetSocketAddress> servers) {
    if (!servers.isEmpty()) {
      known = List.copyOf(servers);
    }
  }

  /** Whether any address is known. */
  boolean isEmpty() {
    return known.isEmpty();
  }

  /** Begins a round with the known addresses. */
  void begin() {
    List<InetSocketAddress> shuffled = new ArrayList<>(known);
    Collections.shuffle(shuffled, random);
    left.clear();
    left.addAll(shuffled);
    InetSocketAddress last = avoided;
    if (last != null && left.remove(last)) {
      left.addLast(last);
    }
    avoided = null;
    InetSocketAddress first = preferred;
    if (first != null) {
      left.remove(first);
      left.addFirst(first);
      preferred = null;
    }
    begun = true;
  }

  /** The next server of this round; null at its end. */
  @Nullable InetSocketAddress next() {
    InetSocketAddress server = left.poll();
    begun = server != null;
    return server;
  }

  /**
   * Moves a server to the end of the next round. It was silent, and would cost time again while a
   * session waits.
   */
  void tryLast(InetSocketAddress server) {
    avoided = server;
  }

  /** Moves a server to the beginning of the next round. */
  void prefer(InetSocketAddress server) {
    preferred = server;
  }

  /** Any other server; null if there is none. */
  @Nullable InetSocketAddress other(InetSocketAddress than) {
    List<InetSocketAddress> others = known.stream().filter(server -> !server.equals(than)).toList();
    return others.isEmpty() ? null : others.get(random.nextInt(others.size()));
  }

  /** Records a successful search, so that the next one begins with a new round. */
  void connected() {
    left.clear();
    begun = false;
  }
}
