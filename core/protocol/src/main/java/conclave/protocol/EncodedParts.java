package conclave.protocol;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * The parts of a long multiRead, decoded at each access. As objects they take five times the
 * memory.
 */
final class EncodedParts extends AbstractList<Request> implements RandomAccess {
  /** Shorter requests are decoded at once. */
  static final int LEAST_BYTES = 64 << 10;

  private final byte[] bytes;
  private int[] offsets = new int[1024];
  private int size;

  /** Copies the rest of the input, which begins with the first part. */
  EncodedParts(JuteReader in) {
    bytes = in.copyOfRest();
  }

  /** Adds the valid part whose header begins so many bytes before the end of the input. */
  void addAt(int remainingBytes) {
    if (size == offsets.length) {
      offsets = Arrays.copyOf(offsets, size + size / 2);
    }
    offsets[size++] = bytes.length - remainingBytes;
  }

  @Override
  public Request get(int index) {
    int offset = offsets[Objects.checkIndex(index, size)];
    JuteReader in = new JuteReader(bytes, offset, bytes.length - offset);
    return Request.read(Objects.requireNonNull(OpCode.of(MultiHeader.read(in).type())), in);
  }

  @Override
  public int size() {
    return size;
  }
}
