package conclave.server.auth;

import conclave.server.admin.DaemonThreads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The hosts of the members as Kerberos principals name them. With {@code
 * kerberos.canonicalizeHostNames}, {@code server.N} lines may contain other names, such as aliases.
 *
 * <p>Look-ups may be slow, and the thread that checks a ticket can't wait. So an unknown host is
 * refused, and looked up in the background. The member tries again later.
 */
final class MemberHosts implements AutoCloseable {
  private final Supplier<Set<String>> configured;
  private final boolean canonicalize;

  /** Runs one look-up at a time, and discards further ones meanwhile. */
  private final ExecutorService lookups =
      new ThreadPoolExecutor(
          0,
          1,
          10,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          DaemonThreads.named("conclave-member-hosts"),
          new ThreadPoolExecutor.DiscardPolicy());

  private volatile Set<String> canonical = Set.of();

  /**
   * @param configured returns the hosts of the {@code server.N} lines
   * @param canonicalize whether to look up canonical names; this also looks them up immediately
   */
  MemberHosts(Supplier<Set<String>> configured, boolean canonicalize) {
    this.configured = configured;
    this.canonicalize = canonicalize;
    if (canonicalize) {
      lookUp();
    }
  }

  private void lookUp() {
    canonical =
        configured.get().stream().map(MemberHosts::canonicalName).collect(Collectors.toSet());
  }

  /** Whether a member runs on the host that a principal names. */
  boolean has(String host) {
    if (configured.get().stream().anyMatch(host::equalsIgnoreCase)
        || canonical.stream().anyMatch(host::equalsIgnoreCase)) {
      return true;
    }
    if (canonicalize) {
      lookups.execute(this::lookUp);
    }
    return false;
  }

  /** Maps a configured host to its name in Kerberos; may block. */
  String kerberosName(String host) {
    return canonicalize ? canonicalName(host) : host;
  }

  private static String canonicalName(String host) {
    try {
      InetAddress address = InetAddress.getByName(host);
      String name = address.getCanonicalHostName();
      // An IP address means that there is no name, or that the name resolves to another address.
      return name.equals(address.getHostAddress()) ? host : name;
    } catch (UnknownHostException e) {
      return host;
    }
  }

  @Override
  public void close() {
    lookups.shutdownNow();
  }
}
