package conclave.storage.snapshot;

import conclave.protocol.Acl;
import conclave.protocol.BigEndian;
import conclave.protocol.Id;
import conclave.protocol.MalformedRecordException;
import conclave.state.Restore;
import conclave.state.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a snapshot from a leader, which follows a SNAP packet, from chunks of any size. Keeps the
 * received part of an incomplete item, and doesn't allocate memory by announced lengths.
 *
 * <p>A ZooKeeper leader applies transactions while it sends, so its stream may contain changes
 * after the SNAP packet's zxid. It sends these transactions again afterwards, and applying them
 * twice is harmless. Digests can't be checked until then.
 *
 * <p>Not thread-safe. Unusable after a {@link MalformedRecordException}.
 */
public final class SnapshotStreamDecoder {
  private static final int MOST_ACL_ENTRIES = 1 << 20;
  private static final byte[] SIGNATURE = signature();

  private enum Section {
    SESSION_COUNT,
    SESSIONS,
    ACL_COUNT,
    ACLS,
    ACL_ENTRIES,
    NODES,
    SIGNATURE,
    KEYS,
    DONE
  }

  private final Restore restore;
  private final int maxItemBytes;

  /** Set if the keys of the etcd API follow, because the tree has their znode. */
  private @Nullable KeyStreamDecoder keys;

  private Section section = Section.SESSION_COUNT;

  /** The number of remaining sessions or ACLs. */
  private int left;

  private long aclNumber;
  private int aclEntriesLeft;
  private List<Acl> acl = List.of();

  /** The received part of an incomplete item: the first {@link #keptLength} bytes. */
  private byte[] kept = {};

  private int keptLength;
  private long bytesTaken;

  /**
   * @param restore a new one
   * @param maxItemBytes limit for a path, data, a scheme or an id
   */
  public SnapshotStreamDecoder(Restore restore, int maxItemBytes) {
    this.restore = restore;
    this.maxItemBytes = maxItemBytes;
  }

  /**
   * Decodes the next bytes.
   *
   * @return how many of them belong to the stream: all, unless it ends within them
   * @throws MalformedRecordException if the stream is malformed
   */
  public int feed(byte[] bytes, int offset, int length) {
    int left =
        keptLength == 0 ? feedFrom(bytes, offset, length) : feedAfterKept(bytes, offset, length);
    bytesTaken += length - left;
    return length - left;
  }

  /** Whether the stream is complete. */
  public boolean isDone() {
    return section == Section.DONE;
  }

  /**
   * Returns the state machine.
   *
   * @param zxid that of the SNAP packet
   */
  public StateMachine finish(long zxid) {
    if (!isDone()) {
      throw new IllegalStateException("section=" + section + " bytesTaken=" + bytesTaken);
    }
    StateMachine state = restore.finish(zxid);
    if (keys != null && !restore.isOutline()) {
      state.keys().restore(keys.finish(), keys.zxid());
    }
    return state;
  }

  /** Returns the number of bytes after the end of the stream. */
  private int feedFrom(byte[] bytes, int offset, int length) {
    int to = offset + length;
    int at = parse(bytes, offset, to);
    if (isDone()) {
      return to - at;
    }
    keptLength = to - at;
    if (keptLength > kept.length) {
      kept = new byte[Math.max(keptLength, 512)];
    }
    System.arraycopy(bytes, at, kept, 0, keptLength);
    return 0;
  }

  private int feedAfterKept(byte[] bytes, int offset, int length) {
    int to = keptLength + length;
    if (to > kept.length) {
      kept = Arrays.copyOf(kept, Math.max(to, 2 * kept.length));
    }
    System.arraycopy(bytes, offset, kept, keptLength, length);
    int at = parse(kept, 0, to);
    if (isDone()) {
      keptLength = 0;
      return to - at;
    }
    keptLength = to - at;
    System.arraycopy(kept, at, kept, 0, keptLength);
    return 0;
  }

  /** Parses all complete items; returns the index after the last one. */
  private int parse(byte[] b, int from, int to) {
    int at = from;
    while (section != Section.DONE) {
      int next = step(b, at, to);
      if (next < 0) {
        return at;
      }
      at = next;
    }
    return at;
  }

  /** Parses one item; returns the index after it, or &minus;1 if it is incomplete. */
  private int step(byte[] b, int at, int to) {
    return switch (section) {
      case SESSION_COUNT -> count(b, at, to, Section.SESSIONS);
      case SESSIONS -> session(b, at, to);
      case ACL_COUNT -> count(b, at, to, Section.ACLS);
      case ACLS -> acl(b, at, to);
      case ACL_ENTRIES -> aclEntry(b, at, to);
      case NODES -> nodes(b, at, to);
      case SIGNATURE -> signature(b, at, to);
      case KEYS -> keys(b, at, to);
      case DONE -> -1;
    };
  }

  private int count(byte[] b, int at, int to, Section next) {
    if (to - at < 4) {
      return -1;
    }
    left = BigEndian.getInt(b, at);
    if (left < 0) {
      throw new MalformedRecordException("section=" + section + " count=" + left);
    }
    section = next;
    return at + 4;
  }

  private int session(byte[] b, int at, int to) {
    if (left == 0) {
      section = Section.ACL_COUNT;
      return at;
    }
    if (to - at < 12) {
      return -1;
    }
    restore.session(BigEndian.getLong(b, at), BigEndian.getInt(b, at + 8));
    left--;
    return at + 12;
  }

  private int acl(byte[] b, int at, int to) {
    if (left == 0) {
      section = Section.NODES;
      return at;
    }
    if (to - at < 12) {
      return -1;
    }
    aclNumber = BigEndian.getLong(b, at);
    aclEntriesLeft = BigEndian.getInt(b, at + 8);
    if (aclEntriesLeft < 0 || aclEntriesLeft > MOST_ACL_ENTRIES) {
      throw new MalformedRecordException("invalid ACL count=" + aclEntriesLeft);
    }
    acl = new ArrayList<>(Math.min(aclEntriesLeft, 16));
    section = Section.ACL_ENTRIES;
    return at + 12;
  }

  private int aclEntry(byte[] b, int at, int to) {
    if (aclEntriesLeft == 0) {
      restore.acl(aclNumber, acl);
      left--;
      section = Section.ACLS;
      return at;
    }
    int idAt = to - at < 4 ? -1 : endOfString(b, at + 4, to);
    int end = idAt < 0 ? -1 : endOfString(b, idAt, to);
    if (end < 0) {
      return -1;
    }
    Id id = new Id(string(b, at + 8, idAt), string(b, idAt + 4, end));
    acl.add(new Acl(BigEndian.getInt(b, at), id));
    aclEntriesLeft--;
    return end;
  }

  /** The index after the string at {@code at}; &minus;1 if it is incomplete. */
  private int endOfString(byte[] b, int at, int to) {
    if (to - at < 4) {
      return -1;
    }
    int length = BigEndian.getInt(b, at);
    checkLength(length, 0);
    return length <= to - at - 4 ? at + 4 + length : -1;
  }

  private static String string(byte[] b, int from, int to) {
    return new String(b, from, to - from, StandardCharsets.UTF_8);
  }

  private int nodes(byte[] b, int at, int to) {
    int next = restore.nodes(b, at, to);
    if (restore.ended()) {
      section = Section.SIGNATURE;
      return next;
    }
    checkLengths(b, next, to);
    return next == at ? -1 : next;
  }

  /** Refuses impossible lengths of a znode before its data arrives. */
  private void checkLengths(byte[] b, int at, int to) {
    if (to - at < 4) {
      return;
    }
    int pathLength = BigEndian.getInt(b, at);
    checkLength(pathLength, 0);
    if (to - at - 8 >= pathLength) {
      checkLength(BigEndian.getInt(b, at + 4 + pathLength), -1);
    }
  }

  private void checkLength(int length, int least) {
    if (length < least || length > maxItemBytes) {
      throw new MalformedRecordException(
          "section=" + section + " length=" + length + " most=" + maxItemBytes);
    }
  }

  private int signature(byte[] b, int at, int to) {
    int count = Math.min(to - at, SIGNATURE.length);
    if (!Arrays.equals(b, at, at + count, SIGNATURE, 0, count)) {
      throw new MalformedRecordException("no signature at the end of the stream");
    }
    if (count < SIGNATURE.length) {
      return -1;
    }
    if (restore.hasKeys()) {
      keys = restore.isOutline() ? KeyStreamDecoder.verifier() : new KeyStreamDecoder(maxItemBytes);
    }
    section = keys == null ? Section.DONE : Section.KEYS;
    return at + count;
  }

  private int keys(byte[] b, int at, int to) {
    KeyStreamDecoder decoder = Objects.requireNonNull(keys);
    int count = decoder.feed(b, at, to - at);
    if (decoder.isDone()) {
      section = Section.DONE;
    }
    return count == 0 && !decoder.isDone() ? -1 : at + count;
  }

  private static byte[] signature() {
    byte[] text = SnapshotStreamFormat.SIGNATURE.getBytes(StandardCharsets.US_ASCII);
    byte[] bytes = new byte[4 + text.length];
    BigEndian.putInt(bytes, 0, text.length);
    System.arraycopy(text, 0, bytes, 4, text.length);
    return bytes;
  }
}
