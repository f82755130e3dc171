package conclave.keyspace;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;

/** Takes snapshots and loads them. */
final class Images {
  private Images() {}

  static byte[] of(Keyspace keyspace) {
    JuteWriter out = new JuteWriter();
    new ImageWriter(keyspace).next(out, Integer.MAX_VALUE);
    return out.toByteArray();
  }

  /** Loads a keyspace from the image of another one, in small pieces. */
  static Keyspace reload(Keyspace keyspace) {
    ImageWriter writer = new ImageWriter(keyspace);
    ImageReader reader = new ImageReader();
    boolean hasMore = true;
    while (hasMore) {
      JuteWriter piece = new JuteWriter();
      hasMore = writer.next(piece, 50);
      reader.read(new JuteReader(piece.toByteArray()));
    }
    return reader.finish();
  }
}
