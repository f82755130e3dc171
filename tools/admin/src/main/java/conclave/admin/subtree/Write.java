package conclave.admin.subtree;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.Transaction;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An operation of a transaction. A version of -1 matches any. */
public sealed interface Write {
  /** At least the bytes of a transaction's or an operation's headers, lengths and flags. */
  int OVERHEAD_BYTES = 40;

  /** The header, two lengths and the version of a setData outside of a transaction. */
  int SET_DATA_BYTES = 20;

  String path();

  default byte @Nullable [] data() {
    return null;
  }

  record Create(String path, byte @Nullable [] data, CreateMode mode, List<Acl> acl, long ttlMs)
      implements Write {
    public static Create persistent(String path, byte @Nullable [] data, List<Acl> acl) {
      return new Create(path, data, CreateMode.PERSISTENT, acl, 0);
    }

    public Create with(List<Acl> otherAcl) {
      return new Create(path, data, mode, otherAcl, ttlMs);
    }
  }

  record SetData(String path, byte @Nullable [] data, int version) implements Write {}

  record Delete(String path, int version) implements Write {}

  record Check(String path, int version) implements Write {}

  /** The znode whose ACL decides. */
  default String guardedBy() {
    return this instanceof Create || this instanceof Delete ? Paths.parent(path()) : path();
  }

  default int permission() {
    if (this instanceof Create) {
      return Acl.CREATE;
    }
    if (this instanceof Delete) {
      return Acl.DELETE;
    }
    return this instanceof SetData ? Acl.WRITE : Acl.READ;
  }

  default void addTo(Transaction transaction) {
    if (this instanceof Create create) {
      transaction.createWithTtl(path(), data(), create.mode(), create.acl(), create.ttlMs());
    } else if (this instanceof SetData set) {
      transaction.setData(path(), data(), set.version());
    } else if (this instanceof Delete delete) {
      transaction.delete(path(), delete.version());
    } else if (this instanceof Check check) {
      transaction.check(path(), check.version());
    }
  }

  /** At least its size in a transaction. */
  default long bytes() {
    byte[] data = data();
    long bytes =
        (long) OVERHEAD_BYTES + path().getBytes(UTF_8).length + (data == null ? 0 : data.length);
    if (this instanceof Create create) {
      for (Acl entry : create.acl()) {
        bytes += OVERHEAD_BYTES + (entry.id().scheme() + entry.id().id()).getBytes(UTF_8).length;
      }
    }
    return bytes;
  }

  /**
   * Returns the only write if it sets data, else null. That one is sent without a transaction,
   * because the data of a full znode fits into no other request.
   */
  static @Nullable SetData loneSetData(List<Write> writes) {
    return writes.size() == 1 && writes.get(0) instanceof SetData set ? set : null;
  }

  /** At least the size of the request for these writes; exact for a {@link #loneSetData}. */
  static long requestBytes(List<Write> writes) {
    long bytes = writes.stream().mapToLong(Write::bytes).sum();
    return bytes + (loneSetData(writes) == null ? OVERHEAD_BYTES : SET_DATA_BYTES - OVERHEAD_BYTES);
  }
}
