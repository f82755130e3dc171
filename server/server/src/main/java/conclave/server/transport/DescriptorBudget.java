package conclave.server.transport;

import com.sun.management.UnixOperatingSystemMXBean;
import conclave.http.SocketShare;
import conclave.server.admin.RefusalLog;
import java.lang.management.ManagementFactory;

/**
 * Divides the process's limit for open files among all ports of a server. Files and members come
 * first, because a server stops if it can't open a log, and an election needs new connections.
 * Thread-safe.
 */
public final class DescriptorBudget {
  /** Data files, jars that are opened late, listeners, look-ups, and members that are added. */
  private static final int FOR_FILES = 160;

  /** Two connections, and two attempts that replace them. */
  private static final int FOR_MEMBER = 4;

  /** An event loop has up to three descriptors, and etcd's port has as many loops again. */
  private static final int FOR_IO_THREAD = 6;

  /** The AdminServer, the metrics for Prometheus, and etcd's metrics. */
  private static final int OPERATOR_PORTS = 3;

  private static final int PEER_PORTS = 2;

  /** Backups and other learners outside the configuration. Further ones count as clients. */
  public static final int FOR_NON_MEMBERS = 8;

  private static final int MOST_OF_OPERATOR_PORT = 128;
  private static final int MOST_UNIDENTIFIED = 256;

  /** What a server needs besides connections of clients. */
  public record Needs(int members, int ioThreads) {}

  private final long limit;
  private final RefusalLog refusals;
  private final int ofOperatorPort;
  private final int unidentified;
  private final SocketShare clients;

  /**
   * @param limit of the process
   * @param open the descriptors that it already uses
   */
  public DescriptorBudget(long limit, long open, Needs needs, RefusalLog refusals) {
    this.limit = limit;
    this.refusals = refusals;
    int free = (int) Math.min(Integer.MAX_VALUE, Math.max(0, limit - open));
    ofOperatorPort = Math.max(4, Math.min(MOST_OF_OPERATOR_PORT, free / 64));
    // All members may connect at once.
    unidentified = Math.max(2 * needs.members(), Math.min(MOST_UNIDENTIFIED, free / 32));
    int ofPeers =
        needs.members() == 0
            ? 0
            : needs.members() * FOR_MEMBER + PEER_PORTS * unidentified + FOR_NON_MEMBERS;
    int reserved =
        Math.min(FOR_FILES, free / 2)
            + needs.ioThreads() * FOR_IO_THREAD
            + OPERATOR_PORTS * ofOperatorPort
            + ofPeers;
    // A limit that is too low for the reserve must not shut out all clients.
    clients = share(Math.max(free / 8, free - reserved), "clients have");
  }

  /** The budget of this process, with the descriptors that it has opened so far. */
  public static DescriptorBudget ofProcess(Needs needs, RefusalLog refusals) {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        && unix.getMaxFileDescriptorCount() > 0) {
      return new DescriptorBudget(
          unix.getMaxFileDescriptorCount(), openDescriptors(unix), needs, refusals);
    }
    return new DescriptorBudget(Integer.MAX_VALUE, 0, needs, refusals);
  }

  private static long openDescriptors(UnixOperatingSystemMXBean unix) {
    try {
      return unix.getOpenFileDescriptorCount();
    } catch (InternalError withoutProc) {
      // As in a chroot, in which the image is built.
      return 0;
    }
  }

  private SocketShare share(int descriptors, String subject) {
    String reason =
        ("%s all %s connections that the limit for open files allows (ulimit -n is %s). Close"
                + " unused connections, or raise that limit")
            .formatted(subject, descriptors, limit);
    return new SocketShare(descriptors, client -> refusals.refused(reason, client));
  }

  /** What the client ports, etcd's ports and the console have in common. */
  public SocketShare clients() {
    return clients;
  }

  /** Returns the share of one HTTP port for operators, which clients can't use up. */
  public SocketShare newOperatorPort() {
    return share(ofOperatorPort, "this port has");
  }

  /** Below its share, so that such a port can accept a connection that replaces an idle one. */
  public int operatorConnections() {
    return ofOperatorPort * 4 / 5;
  }

  /** How many connections that haven't identified themselves a port for members may have. */
  public int unidentifiedConnections() {
    return unidentified;
  }
}
