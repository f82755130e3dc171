package conclave.server.quorum;

import conclave.state.IpRange;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The hosts from which a backup or an unlisted observer gets all data without a certificate or a
 * login: this one, those of the members, and those in {@code quorum.allowedHosts}.
 */
final class AllowedHosts {
  private AllowedHosts() {}

  /** The result completes on any thread. A slow look-up delays only a refusal. */
  static CompletableFuture<Boolean> include(InetAddress remote, PeerTransport context) {
    List<String> listed = context.settings().allowedHosts();
    String address = NetUtil.toAddressString(remote);
    if (isLocal(remote)
        || listed.stream().anyMatch(each -> each.equals("*") || IpRange.matches(each, address))) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    CompletableFuture<?>[] lookUps =
        Stream.concat(context.settings().hosts().stream(), listed.stream())
            .filter(host -> !host.contains("/"))
            .map(host -> context.hosts().addresses(host).usable())
            .map(lookUp -> lookUp.thenAccept(found -> completeIfAmong(remote, found, result)))
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(lookUps).thenRun(() -> result.complete(false));
    return result;
  }

  private static void completeIfAmong(
      InetAddress remote, Optional<List<InetAddress>> found, CompletableFuture<Boolean> result) {
    if (found.orElse(List.of()).contains(remote)) {
      result.complete(true);
    }
  }

  private static boolean isLocal(InetAddress remote) {
    try {
      return remote.isLoopbackAddress() || NetworkInterface.getByInetAddress(remote) != null;
    } catch (SocketException e) {
      return false;
    }
  }
}
