package conclave.bench.load;

import conclave.bench.servers.EnsembleProcesses;
import conclave.bench.servers.ServerGroup;
import java.io.IOException;

/** Asks an ensemble for its leader, by the API that the ensemble was started for. */
public final class Leaders {
  private Leaders() {}

  /** Returns the leader's index in {@link ServerGroup#members}. */
  public static int indexIn(ServerGroup servers) throws IOException {
    if (servers instanceof EnsembleProcesses ensemble) {
      return ensemble.leader() - 1;
    }
    for (int i = 0; i < servers.members().size(); i++) {
      try (EtcdClient client = new EtcdClient(servers.address(i), "127.0.0.1")) {
        if (client.isLeader()) {
          return i;
        }
      }
    }
    throw new IOException("no member is the leader");
  }
}
