package conclave.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;

/** A text whose parts are made only when they are read. */
public sealed interface Text {
  record Plain(String value) implements Text {}

  record Sequence(Supplier<Iterator<Text>> parts) implements Text {}

  static Text of(String value) {
    return new Plain(value);
  }

  static <T> Text ofEach(Iterable<T> items, Function<T, Text> show) {
    return new Sequence(
        () -> StreamSupport.stream(items.spliterator(), false).map(show).iterator());
  }

  default Text then(Text next) {
    return new Sequence(List.of(this, next)::iterator);
  }

  default Text then(String next) {
    return then(of(next));
  }

  /** The text in UTF-8, in at least one piece. */
  default Iterator<byte[]> pieces() {
    Deque<Iterator<Text>> open = new ArrayDeque<>();
    open.push(List.of(this).iterator());
    return new Iterator<>() {
      private ByteBuffer rest = ByteBuffer.allocate(0);

      @Override
      public boolean hasNext() {
        return !open.isEmpty();
      }

      @Override
      public byte[] next() {
        ByteArrayOutputStream piece = new ByteArrayOutputStream();
        while (piece.size() < Report.PIECE_BYTES && hasNext()) {
          if (rest.hasRemaining()) {
            byte[] part = new byte[Math.min(rest.remaining(), Report.PIECE_BYTES - piece.size())];
            rest.get(part);
            piece.writeBytes(part);
          } else if (open.element().hasNext()) {
            begin(open.element().next());
          } else {
            open.pop();
          }
        }
        return piece.toByteArray();
      }

      private void begin(Text text) {
        if (text instanceof Plain plain) {
          rest = ByteBuffer.wrap(plain.value().getBytes(UTF_8));
        } else {
          open.push(((Sequence) text).parts().get());
        }
      }
    };
  }
}
