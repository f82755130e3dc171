package conclave.server.quorum;

import conclave.storage.snapshot.ReceivedSnapshot;
import java.io.IOException;

/** Creates the files for snapshots from a leader. */
@FunctionalInterface
public interface IncomingSnapshots {
  /**
   * @param zxid that of the SNAP packet
   */
  ReceivedSnapshot begin(long link, long zxid) throws IOException;
}
