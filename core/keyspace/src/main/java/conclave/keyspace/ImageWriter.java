package conclave.keyspace;

import conclave.protocol.JuteWriter;
import java.util.List;

/**
 * Encodes a keyspace with its history in pieces, while its successors are made. The image has
 *
 * <ol>
 *   <li>the {@link ClusterState} and the {@link Auth}, unless they are empty,
 *   <li>the leases,
 *   <li>the keys before the first revision of the history,
 *   <li>the changes of each revision, from which {@link ImageReader} builds the later keys.
 * </ol>
 *
 * <p>Each item begins with its kind (byte). Equal keyspaces have equal images.
 */
public final class ImageWriter {
  static final int FORMAT = 1;

  /** Format (byte), the revision before the history, and the compacted revision. */
  static final int BEGIN = 1;

  /** Id and time to live. */
  static final int LEASE = 2;

  /** The fields of {@link KeyValue}. */
  static final int KEY = 3;

  /** The time of the next revision; its writes follow. */
  static final int REVISION = 4;

  /** A {@link KeyWrite}. */
  static final int WRITE = 5;

  /** The current revision and the keyspace's digest. */
  static final int END = 6;

  /** A {@link ClusterState}. */
  static final int CLUSTER = 7;

  /** An {@link Auth}. */
  static final int AUTH = 8;

  private final Keyspace keyspace;
  private final SortedTree<RevisionHistory.Entry> entries;
  private final SortedTree<KeyValue> firstKeys;
  private boolean started;
  private int lease;
  private int key;
  private int entry;

  /** The next event of the entry. */
  private int event;

  private boolean ended;

  public ImageWriter(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.entries = keyspace.history().entries();
    this.firstKeys = (entries.size() == 0 ? keyspace.keys() : entries.get(0).before()).tree();
  }

  /**
   * Appends items until {@code out} has {@code minBytes} or the image is complete.
   *
   * @return whether there are more
   */
  public boolean next(JuteWriter out, int minBytes) {
    while (!ended && out.length() < minBytes) {
      if (!started) {
        started = true;
        out.writeByte(BEGIN);
        out.writeByte(FORMAT);
        out.writeLong(keyspace.revision() - entries.size());
        out.writeLong(keyspace.compactRevision());
        if (!keyspace.cluster().isEmpty()) {
          out.writeByte(CLUSTER);
          keyspace.cluster().write(out);
        }
        if (!keyspace.auth().isEmpty()) {
          out.writeByte(AUTH);
          keyspace.auth().write(out);
        }
      } else if (lease < keyspace.leases().tree().size()) {
        write(keyspace.leases().tree().get(lease++), out);
      } else if (key < firstKeys.size()) {
        write(firstKeys.get(key++), out);
      } else if (entry < entries.size()) {
        writeEvent(entries.get(entry), out);
      } else {
        ended = true;
        out.writeByte(END);
        out.writeLong(keyspace.revision());
        out.writeLong(keyspace.digest());
      }
    }
    return !ended;
  }

  private static void write(Lease lease, JuteWriter out) {
    out.writeByte(LEASE);
    out.writeLong(lease.id());
    out.writeLong(lease.ttlSeconds());
  }

  private static void write(KeyValue kv, JuteWriter out) {
    out.writeByte(KEY);
    out.writeBuffer(kv.key());
    out.writeBuffer(kv.value());
    out.writeLong(kv.createRevision());
    out.writeLong(kv.modRevision());
    out.writeLong(kv.version());
    out.writeLong(kv.lease());
  }

  private void writeEvent(RevisionHistory.Entry of, JuteWriter out) {
    if (event == 0) {
      out.writeByte(REVISION);
      out.writeLong(of.timeMs());
    }
    List<Event> events = of.events();
    KeyValue kv = events.get(event).kv();
    KeyWrite write =
        events.get(event).isDelete()
            ? new KeyWrite.Delete(KeyRange.of(kv.key()))
            : new KeyWrite.Put(kv.key(), kv.value(), kv.lease());
    out.writeByte(WRITE);
    write.write(out);
    event++;
    if (event == events.size()) {
      event = 0;
      entry++;
    }
  }
}
