package conclave.etcd.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GzipMessageTest {
  private static final byte[] TEXT = "a value, a value, and another value".getBytes(UTF_8);

  /** As in Go, empty blocks follow the content. */
  private static byte[] gzip(byte[] content) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(out, true)) {
      gzip.write(content);
      gzip.flush();
    }
    return out.toByteArray();
  }

  private static byte[] inflate(byte[]... parts) throws DataFormatException {
    return new GzipMessage(Unpooled.wrappedBuffer(parts)).inflate();
  }

  private static void assertRefused(byte[]... parts) {
    assertThatThrownBy(() -> inflate(parts)).isInstanceOf(DataFormatException.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 65_536, 2_000_000})
  void contentIsRestored(int bytes) throws Exception {
    byte[] content = Arrays.copyOf(TEXT, bytes);
    assertThat(inflate(gzip(content))).isEqualTo(content);
  }

  @Test
  void optionalHeaderFieldsAreSkipped() throws Exception {
    byte[] plain = gzip(TEXT);
    byte[] header = Arrays.copyOf(plain, 10);
    header[3] = 2 | 4 | 8 | 16;
    byte[] fields = "\4\0ab\0\0name\0comment\0cc".getBytes(UTF_8);
    assertThat(inflate(header, fields, Arrays.copyOfRange(plain, 10, plain.length)))
        .isEqualTo(TEXT);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100, 99_999, 100_001, Integer.MAX_VALUE, -1})
  void wrongSizeIsRefused(int statedBytes) throws Exception {
    byte[] message = gzip(new byte[100_000]);
    Unpooled.wrappedBuffer(message).setIntLE(message.length - 4, statedBytes);
    assertRefused(message);
  }

  @Test
  void truncatedOrConcatenatedDataIsRefused() throws Exception {
    byte[] message = gzip(TEXT);
    for (int length = 0; length < message.length; length++) {
      assertRefused(Arrays.copyOf(message, length));
    }
    assertRefused(message, message);
  }

  @Test
  void flippedBitNeverChangesTheContent() throws Exception {
    byte[] message = gzip(TEXT);
    for (int bit = 0; bit < 8 * message.length; bit++) {
      byte[] damaged = message.clone();
      damaged[bit / 8] ^= (byte) (1 << bit % 8);
      try {
        assertThat(inflate(damaged)).isEqualTo(TEXT);
      } catch (DataFormatException refused) {
        assertThat(refused.getMessage()).isNotBlank();
      }
    }
  }
}
