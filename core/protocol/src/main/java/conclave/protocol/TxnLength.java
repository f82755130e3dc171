package conclave.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes a transaction's size in the log and in a PROPOSAL without encoding it. */
public final class TxnLength {
  /** Size of the header and the digest of every transaction. */
  public static final int HEADER_AND_DIGEST = 32 + TxnDigest.LENGTH;

  /** Type and length prefix of each transaction in a multi. */
  public static final int HEADER_IN_MULTI = 8;

  private TxnLength() {}

  /** The size of the record, without header and digest. */
  public static long of(Txn txn) {
    if (txn instanceof Txn.CreateNode create) {
      int rest = create instanceof Txn.Create ? 5 : create instanceof Txn.CreateTtl ? 12 : 4;
      return of(create.path()) + of(create.data()) + of(create.acl()) + rest;
    }
    if (txn instanceof Txn.SetData set) {
      return of(set.path()) + of(set.data()) + 4;
    }
    if (txn instanceof Txn.SetAcl set) {
      return of(set.path()) + of(set.acl()) + 4;
    }
    if (txn instanceof Txn.Delete delete) {
      return of(delete.path());
    }
    if (txn instanceof Txn.Check check) {
      return of(check.path()) + 4;
    }
    if (txn instanceof Txn.Multi multi) {
      return 4 + multi.txns().stream().mapToLong(part -> HEADER_IN_MULTI + of(part)).sum();
    }
    if (txn instanceof Txn.CloseSession close) {
      List<String> paths = close.paths();
      return paths == null ? 0 : 4 + paths.stream().mapToLong(TxnLength::of).sum();
    }
    // A session timeout or an error code.
    return 4;
  }

  /** The size of a string as {@link JuteWriter#writeString} writes it. */
  public static long of(String text) {
    if (text.equals(JuteReader.NULL_STRING)) {
      return 4;
    }
    long bytes = 4L + text.length();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      bytes += c < 0x80 ? 0 : c < 0x800 ? 1 : 2;
    }
    return bytes;
  }

  private static long of(byte @Nullable [] data) {
    return data == null ? 4 : 4L + data.length;
  }

  private static long of(List<Acl> acl) {
    long bytes = 4;
    for (Acl entry : acl) {
      bytes += 4 + of(entry.id());
    }
    return bytes;
  }

  private static long of(Id id) {
    return of(id.scheme()) + of(id.id());
  }

  /** The size of a client's identities in a forwarded request. */
  public static long ofIds(List<Id> ids) {
    return ids.stream().mapToLong(TxnLength::of).sum();
  }
}
