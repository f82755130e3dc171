package conclave.state;

import conclave.protocol.ErrorCode;
import conclave.protocol.JuteWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The body of a reply at one zxid: literal bytes, with references to znodes between them. It is
 * encoded once, piece by piece, without a lock and while the tree changes. So a long reply neither
 * delays writes nor needs a buffer of its length. One thread uses it at a time.
 */
public final class CapturedReply {
  private static final byte[] NO_BYTES = {};

  private final Garbage garbage;
  private final JuteWriter literal;
  private final ArrayDeque<ReplySection> sections;
  private final List<ErrorCode> partErrors;
  private ErrorCode error = ErrorCode.OK;
  private long ownBytes;
  private LongSupplier retainedBytes = () -> 0;
  private long remainingBytes = -1;
  private int writtenLiteralBytes;

  // The rest of a buffer that didn't fit into the last piece.
  private @Nullable Znode restOwner;
  private byte[] rest = NO_BYTES;
  private int restFrom;
  private int restTo;

  CapturedReply(Garbage garbage, int parts, int literalBytes) {
    this.garbage = garbage;
    this.literal = new JuteWriter(literalBytes);
    this.sections = new ArrayDeque<>(parts);
    this.partErrors = new ArrayList<>(parts);
  }

  // --- capturing, under the lock

  JuteWriter literal() {
    return literal;
  }

  void add(ReplySection section) {
    section.position = literal.length();
    sections.add(section);
    ownBytes += section.ownBytes();
  }

  void endPart(ErrorCode ofPart) {
    partErrors.add(ofPart);
  }

  CapturedReply end(ErrorCode ofReply) {
    error = ofReply;
    ownBytes += literal.array().length;
    retainedBytes = garbage.retainedBy(this::countRetained, ownBytes);
    return this;
  }

  // --- without the lock

  /** The error for the reply's header. Unless it is OK, the body is empty. */
  public ErrorCode error() {
    return error;
  }

  /** The outcome of one of the request's parts. */
  public ErrorCode errorOfPart(int index) {
    return partErrors.isEmpty() ? error : partErrors.get(index);
  }

  /** The length of what isn't written yet. The first call examines every znode. */
  public long remainingBytes() {
    if (remainingBytes < 0) {
      remainingBytes = literal.length();
      for (ReplySection section : sections) {
        remainingBytes += section.measure();
      }
    }
    return remainingBytes;
  }

  /** The memory that only this reply keeps alive. It grows when its znodes change. */
  public long memoryBytes() {
    return ownBytes + retainedBytes.getAsLong();
  }

  private long countRetained() {
    return (restOwner == null ? 0 : garbage.bytesOf(restOwner, rest))
        + sections.stream().mapToLong(section -> section.retainedBytes(garbage)).sum();
  }

  /** Appends about so many further bytes, or all that remain. */
  public void write(JuteWriter out, int bytes) {
    int start = out.length();
    new Piece(out, start + Math.min(bytes, remainingBytes())).fill();
    remainingBytes -= out.length() - start;
  }

  private final class Piece implements ReplySection.Output {
    private final JuteWriter out;
    private final long end;

    Piece(JuteWriter out, long end) {
      this.out = out;
      this.end = end;
    }

    void fill() {
      restFrom += copy(rest, restFrom, restTo);
      if (restFrom == restTo) {
        keepRest(null, NO_BYTES, 0, 0);
      }
      while (out.length() < end) {
        ReplySection next = sections.peek();
        if (next == null || writtenLiteralBytes < next.position) {
          writtenLiteralBytes +=
              copy(
                  literal.array(),
                  writtenLiteralBytes,
                  next == null ? literal.length() : next.position);
        } else if (!next.step(this)) {
          sections.remove();
        }
      }
    }

    /** Copies as many bytes as fit, and returns their number. */
    private int copy(byte[] bytes, int from, int to) {
      int count = (int) Math.max(0, Math.min(to - from, end - out.length()));
      out.writeRaw(bytes, from, count);
      return count;
    }

    private void keepRest(@Nullable Znode owner, byte[] bytes, int from, int to) {
      restOwner = owner;
      rest = bytes;
      restFrom = from;
      restTo = to;
    }

    @Override
    public JuteWriter writer() {
      return out;
    }

    @Override
    public void writeBuffer(Znode node, byte[] bytes, int offset, int length) {
      out.writeInt(length);
      int copied = copy(bytes, offset, offset + length);
      if (copied < length) {
        keepRest(node, bytes, offset + copied, offset + length);
      }
    }
  }
}
