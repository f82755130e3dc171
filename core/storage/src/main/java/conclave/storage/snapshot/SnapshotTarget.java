package conclave.storage.snapshot;

import conclave.protocol.Acl;
import conclave.protocol.MalformedRecordException;
import java.util.List;

/**
 * Receives the contents of a snapshot in the file's order. Any method may throw a {@link
 * MalformedRecordException} for invalid contents.
 */
public interface SnapshotTarget {
  void session(long id, int timeoutMs);

  void acl(long number, List<Acl> acl);

  /**
   * Consumes all complete znodes between the two indexes, up to the end mark.
   *
   * @return the index after the last consumed byte
   */
  int nodes(byte[] bytes, int from, int to);

  /** Whether the end mark was read. */
  boolean ended();

  /** The snapshot contains keys of the etcd API, which the returned decoder receives. */
  default KeyStreamDecoder keys() {
    return KeyStreamDecoder.verifier();
  }

  void digest(long zxid, int version, long digest);

  /** The snapshot's last zxid, if it contains one; always called last. */
  default void lastZxid(long zxid) {}
}
