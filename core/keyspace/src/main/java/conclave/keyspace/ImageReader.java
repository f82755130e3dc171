package conclave.keyspace;

import conclave.protocol.JuteReader;
import conclave.protocol.MalformedRecordException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds a keyspace from the image that {@link ImageWriter} has made. */
public final class ImageReader {
  private List<KeyValue> firstKeys = new ArrayList<>();
  private Leases leases = Leases.EMPTY;
  private ClusterState cluster = ClusterState.EMPTY;
  private Auth auth = Auth.EMPTY;
  private long firstRevision;
  private RevisionHistory history = RevisionHistory.EMPTY;

  /** The keyspace without the revision that is being read; null until all first keys are read. */
  private @Nullable Keyspace keyspace;

  private @Nullable Draft revision;
  private @Nullable StagedImport staged;
  private long revisionMs;
  private boolean started;
  private boolean ended;

  /**
   * Reads the next piece, which contains whole items.
   *
   * @throws MalformedRecordException if it isn't a part of an image
   */
  public void read(JuteReader in) {
    while (in.remaining() > 0) {
      int kind = in.readByte();
      boolean isFirstKeys =
          kind == ImageWriter.LEASE
              || kind == ImageWriter.KEY
              || kind == ImageWriter.CLUSTER
              || kind == ImageWriter.AUTH;
      if (ended || started == (kind == ImageWriter.BEGIN) || isFirstKeys && keyspace != null) {
        throw new MalformedRecordException("unexpected item in image, kind=" + kind);
      }
      readItem(kind, in);
    }
  }

  /**
   * The complete keyspace.
   *
   * @throws MalformedRecordException if the end of the image is missing
   */
  public Keyspace finish() {
    if (!ended) {
      throw new MalformedRecordException("incomplete image");
    }
    return keyspace();
  }

  private void readItem(int kind, JuteReader in) {
    switch (kind) {
      case ImageWriter.BEGIN -> readBegin(in);
      case ImageWriter.LEASE -> leases = leases.with(Lease.read(in));
      case ImageWriter.KEY -> readKey(in);
      case ImageWriter.CLUSTER -> cluster = ClusterState.read(in);
      case ImageWriter.AUTH -> auth = Auth.read(in);
      case ImageWriter.REVISION -> {
        finishRevision();
        revision = new Draft(keyspace());
        revisionMs = in.readLong();
      }
      case ImageWriter.WRITE -> {
        KeyWrite write = KeyWrite.read(in);
        if (revision == null) {
          throw new MalformedRecordException("write outside of a revision in image");
        }
        revision.apply(write);
      }
      case ImageWriter.IMPORT -> staged = new StagedImport(in.readLong());
      case ImageWriter.IMPORTED_LEASE -> staged = staged().with(Lease.read(in));
      case ImageWriter.IMPORTED_KEY -> staged = staged().with(KeyValue.read(in));
      case ImageWriter.END -> readEnd(in);
      default -> throw new MalformedRecordException("unknown item in image, kind=" + kind);
    }
  }

  private StagedImport staged() {
    if (staged == null) {
      throw new MalformedRecordException("imported item outside of an import in image");
    }
    return staged;
  }

  private void readBegin(JuteReader in) {
    int format = in.readByte();
    if (format != ImageWriter.FORMAT) {
      throw new MalformedRecordException(
          "format of image=" + format + " supported=" + ImageWriter.FORMAT);
    }
    started = true;
    firstRevision = in.readLong();
    history = new RevisionHistory(SortedTree.empty(), in.readLong(), 0);
  }

  private void readKey(JuteReader in) {
    KeyValue kv = KeyValue.read(in);
    int last = firstKeys.size() - 1;
    if (last >= 0 && firstKeys.get(last).compareTo(kv) >= 0) {
      throw new MalformedRecordException("keys in image are not in order, key=" + kv);
    }
    firstKeys.add(kv);
    leases = leases.attach(kv.key(), 0, kv.lease());
  }

  private void readEnd(JuteReader in) {
    finishRevision();
    ended = true;
    keyspace = keyspace().withStaged(staged);
    long expectedRevision = in.readLong();
    long expectedDigest = in.readLong();
    Keyspace read = keyspace();
    if (read.revision() != expectedRevision || read.digest() != expectedDigest) {
      throw new MalformedRecordException(
          "image contains revision="
              + read.revision()
              + " expected="
              + expectedRevision
              + " digest="
              + Long.toHexString(read.digest())
              + " expected="
              + Long.toHexString(expectedDigest));
    }
  }

  private void finishRevision() {
    if (revision != null) {
      keyspace = revision.finish(revisionMs);
      if (keyspace.revision() == keyspace.compactRevision()) {
        Draft compacted = new Draft(keyspace);
        compacted.apply(new Effect.Compact(keyspace.revision()));
        keyspace = compacted.finish(revisionMs);
      }
      revision = null;
    }
  }

  private Keyspace keyspace() {
    if (keyspace == null) {
      keyspace = new Keyspace(firstRevision, Keys.of(firstKeys), leases, history, cluster, auth);
      firstKeys = List.of();
    }
    return keyspace;
  }
}
