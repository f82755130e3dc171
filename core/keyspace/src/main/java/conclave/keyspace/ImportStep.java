package conclave.keyspace;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A step of an import, which gives an ensemble without keys those of another store with their
 * revisions. Clients see none of them before {@link Finish}. Each step can be repeated.
 */
public sealed interface ImportStep {
  /** The digest of all imported keys and leases, which identifies the import. */
  long id();

  /** Writes the kind and the fields. */
  void write(JuteWriter out);

  default byte[] toBytes() {
    JuteWriter out = new JuteWriter();
    write(out);
    return out.toByteArray();
  }

  /** Reads the result of {@link #toBytes}; returns null for anything else. */
  static @Nullable ImportStep fromBytes(byte[] bytes) {
    try {
      return read(new JuteReader(bytes));
    } catch (MalformedRecordException e) {
      return null;
    }
  }

  /** An upper bound for the encoded length. */
  default long sizeBytes() {
    return toBytes().length;
  }

  /**
   * @throws MalformedRecordException if it is anything else
   */
  static ImportStep read(JuteReader in) {
    int kind = in.readByte();
    long id = in.readLong();
    return switch (kind) {
      case Begin.KIND -> new Begin(id, in.readLong(), in.readBool());
      case Add.KIND -> new Add(id, in.readVector(Lease::read), in.readVector(KeyValue::read));
      case Finish.KIND -> new Finish(id, in.readLong(), Auth.read(in));
      default -> throw new MalformedRecordException("kind of import step=" + kind);
    };
  }

  /**
   * Returns all steps that import a keyspace without its history.
   *
   * @param stepBytes the maximum size of a step, unless it has a single key
   */
  static List<ImportStep> of(Keyspace source, int stepBytes) {
    long id = source.keys().digest() + source.leases().digest();
    List<ImportStep> steps = new ArrayList<>();
    steps.add(new Begin(id, source.sizeBytes(), source.auth().hasEntries()));
    split(source.leaseList(), lease -> Add.LEASE_BYTES, stepBytes)
        .forEach(leases -> steps.add(new Add(id, leases, List.of())));
    split(source.keyList(), Keys::packedBytes, stepBytes)
        .forEach(keys -> steps.add(new Add(id, List.of(), keys)));
    steps.add(new Finish(id, source.revision(), source.auth()));
    return steps;
  }

  private static <T> List<List<T>> split(List<T> items, ToLongFunction<T> size, int maxBytes) {
    List<List<T>> parts = new ArrayList<>();
    long bytes = 0;
    for (T item : items) {
      bytes += size.applyAsLong(item);
      if (parts.isEmpty() || bytes > maxBytes) {
        parts.add(new ArrayList<>());
        bytes = size.applyAsLong(item);
      }
      parts.get(parts.size() - 1).add(item);
    }
    return parts;
  }

  /** Discards an unfinished import of other data. Its fields let a hopeless import fail at once. */
  record Begin(long id, long totalBytes, boolean hasUsers) implements ImportStep {
    private static final int KIND = 1;

    @Override
    public void write(JuteWriter out) {
      out.writeByte(KIND);
      out.writeLong(id);
      out.writeLong(totalBytes);
      out.writeBool(hasUsers);
    }
  }

  /** Adds leases and keys. */
  record Add(long id, List<Lease> leases, List<KeyValue> keys) implements ImportStep {
    private static final int KIND = 2;
    private static final long LEASE_BYTES = 32;

    @Override
    public void write(JuteWriter out) {
      out.writeByte(KIND);
      out.writeLong(id);
      out.writeVector(leases, (to, lease) -> lease.write(to));
      out.writeVector(keys, (to, kv) -> kv.write(to));
    }

    @Override
    public long sizeBytes() {
      return LEASE_BYTES * (1 + leases.size()) + keys.stream().mapToLong(Keys::packedBytes).sum();
    }
  }

  /**
   * Makes everything visible, and compacts all earlier revisions.
   *
   * @param revision the least revision afterwards
   * @param auth without users and roles, the ensemble keeps its own
   */
  record Finish(long id, long revision, Auth auth) implements ImportStep {
    private static final int KIND = 3;

    @Override
    public void write(JuteWriter out) {
      out.writeByte(KIND);
      out.writeLong(id);
      out.writeLong(revision);
      auth.write(out);
    }
  }
}
