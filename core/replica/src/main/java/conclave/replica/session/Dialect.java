package conclave.replica.session;

import conclave.keyspace.MappedList;
import conclave.protocol.Extensions;
import conclave.protocol.KeeperFlag;
import conclave.protocol.Request;

/**
 * What a connection has asked about the server's extensions, which decides the meaning of its
 * multi-reads. Belongs to the event loop.
 */
final class Dialect {
  private boolean hasReadAnnouncement;
  private boolean isConclave;
  private boolean hasReadKeeperVersion;
  private volatile boolean hasReadKeeperFlags;

  /** Any thread. */
  boolean hasReadKeeperFlags() {
    return hasReadKeeperFlags;
  }

  /** Whether the client understands a notice about syncLimit. */
  boolean isConclave() {
    return isConclave;
  }

  boolean isClickHouse() {
    return hasReadKeeperFlags || hasReadKeeperVersion;
  }

  /** Returns the connection's next request as its client means it. */
  Request interpret(Request request) {
    if (request instanceof Request.GetData get && Extensions.isAnnouncement(get.path())) {
      hasReadAnnouncement = true;
      if (get.path().equals(KeeperFlag.PATH)) {
        hasReadKeeperFlags = true;
      } else {
        isConclave = true;
      }
    } else if (request instanceof Request.GetData get) {
      hasReadKeeperVersion |= get.path().equals(KeeperFlag.VERSION_PATH);
    } else if (request instanceof Request.MultiRead multi) {
      return hasReadAnnouncement
          ? new Request.MultiRead(multi.ops(), hasReadKeeperFlags)
          : asInZooKeeper(multi);
    }
    return request;
  }

  /** ZooKeeper ignores the watch flags in the multi-reads that it can answer. */
  private static Request asInZooKeeper(Request.MultiRead multi) {
    if (!multi.setsWatches()) {
      return multi;
    }
    Request plain = new Request.MultiRead(new MappedList<>(multi.ops(), Dialect::withoutWatch));
    return plain.usesExtension() ? multi : plain;
  }

  private static Request withoutWatch(Request read) {
    if (read instanceof Request.GetData get) {
      return new Request.GetData(get.path(), false);
    }
    return read instanceof Request.GetChildren list
        ? new Request.GetChildren(list.op(), list.path(), false)
        : read;
  }
}
