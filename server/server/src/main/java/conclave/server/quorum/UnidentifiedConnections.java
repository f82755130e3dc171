package conclave.server.quorum;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Incoming connections that haven't identified themselves. Their number is limited, in total and
 * for each address. A new one displaces the oldest one of the address that has the most. So a
 * server that identifies itself at once gets through, no matter how many silent connections there
 * are.
 */
final class UnidentifiedConnections {
  private static final int MOST = 256;
  private static final int MOST_OF_ONE_ADDRESS = 128;

  private final LinkedHashMap<Channel, InetAddress> channels = new LinkedHashMap<>();
  private final Map<InetAddress, Integer> counts = new HashMap<>();

  /**
   * Adds a connection until it ends or is {@linkplain #remove removed}.
   *
   * @param late called if it is still here after {@code timeoutMs}
   * @return the connection that must be closed for it, or null
   */
  @Nullable Channel add(Channel channel, int timeoutMs, Runnable late) {
    PeerTransport.afterUnlessClosed(
        channel,
        timeoutMs,
        () -> {
          if (channels.containsKey(channel)) {
            late.run();
          }
        });
    channel.closeFuture().addListener(closed -> remove(channel));
    InetAddress address = ((InetSocketAddress) channel.remoteAddress()).getAddress();
    channels.put(channel, address);
    if (counts.merge(address, 1, Integer::sum) > MOST_OF_ONE_ADDRESS) {
      return removeOldest(address);
    }
    return channels.size() > MOST ? removeOldest(busiest()) : null;
  }

  /** Removes a connection that has identified itself or ended; may be called twice. */
  void remove(Channel channel) {
    InetAddress address = channels.remove(channel);
    if (address != null) {
      counts.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
    }
  }

  List<Channel> all() {
    return List.copyOf(channels.keySet());
  }

  private InetAddress busiest() {
    return counts.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow().getKey();
  }

  private @Nullable Channel removeOldest(InetAddress address) {
    for (Map.Entry<Channel, InetAddress> entry : channels.entrySet()) {
      if (entry.getValue().equals(address)) {
        Channel oldest = entry.getKey();
        remove(oldest);
        return oldest;
      }
    }
    return null;
  }
}
