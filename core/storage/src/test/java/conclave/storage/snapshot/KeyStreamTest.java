package conclave.storage.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.keyspace.AuthChange;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Limits;
import conclave.keyspace.Request;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyStreamTest {
  private static final int MAX_ITEM = 1 << 20;

  private static Keyspace keyspace(int keys, int valueBytes) {
    Random random = new Random(keys);
    Keyspace keyspace = Keyspace.EMPTY;
    for (int i = 0; i < keys; i++) {
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      Request put = Request.Put.of(("key" + random.nextInt(keys)).getBytes(UTF_8), value);
      keyspace = keyspace.evaluate(put, Limits.DEFAULT, i).next();
    }
    return keyspace;
  }

  private static byte[] stream(Keyspace keyspace) {
    KeyStreamWriter writer = new KeyStreamWriter(keyspace, 77);
    JuteWriter out = new JuteWriter();
    while (writer.write(out)) {
      // The loop condition does the work.
    }
    return out.toByteArray();
  }

  /** Decodes a stream in chunks of random lengths. */
  private static Keyspace decode(byte[] stream, int maxChunk) {
    KeyStreamDecoder decoder = new KeyStreamDecoder(MAX_ITEM);
    Random random = new Random(maxChunk);
    for (int at = 0; at < stream.length; ) {
      int length = Math.min(stream.length - at, 1 + random.nextInt(maxChunk));
      if (decoder.feed(stream, at, length) != length) {
        throw new MalformedRecordException("bytes after the end");
      }
      at += length;
    }
    Keyspace keyspace = decoder.finish();
    assertThat(decoder.zxid()).isEqualTo(77);
    return keyspace;
  }

  @Test
  void keyspaceSurvivesInChunksOfAnySize() {
    for (Keyspace keyspace :
        new Keyspace[] {Keyspace.EMPTY, keyspace(1, 300_000), keyspace(3000, 100)}) {
      byte[] stream = stream(keyspace);
      for (int maxChunk : new int[] {7, 1000, 1 << 20}) {
        Keyspace decoded = decode(stream, maxChunk);
        assertThat(decoded.digest()).isEqualTo(keyspace.digest());
        assertThat(decoded.revision()).isEqualTo(keyspace.revision());
        assertThat(stream(decoded)).isEqualTo(stream);
      }
    }
  }

  @Test
  void decoderStopsAtTheEndOfTheStream() {
    byte[] stream = stream(keyspace(10, 10));
    KeyStreamDecoder decoder = new KeyStreamDecoder(MAX_ITEM);
    assertThat(decoder.feed(Arrays.copyOf(stream, stream.length + 5), 0, stream.length + 5))
        .isEqualTo(stream.length);
    assertThat(decoder.isDone()).isTrue();
  }

  @Test
  void everyDamagedByteIsNoticed() {
    byte[] stream = stream(keyspace(12, 20));
    for (int i = 0; i < stream.length; i++) {
      for (int bit : new int[] {1, 0x80}) {
        byte[] damaged = stream.clone();
        damaged[i] ^= (byte) bit;
        assertThatThrownBy(() -> decode(damaged, 1 << 20))
            .as("index=%s", i)
            .isInstanceOf(MalformedRecordException.class);
      }
    }
  }

  @Test
  void everyMissingEndIsNoticed() {
    byte[] stream = stream(keyspace(12, 20));
    for (int length = 0; length < stream.length; length++) {
      byte[] cut = Arrays.copyOf(stream, length);
      assertThatThrownBy(() -> decode(cut, 1 << 20))
          .as("length=%s", length)
          .isInstanceOf(MalformedRecordException.class);
    }
  }

  /** A damaged length must not exhaust the memory. */
  @Test
  void hugeLengthsAreRefused() {
    byte[] stream = stream(keyspace(12, 20));
    stream[KeyStreamFormat.HEADER_LENGTH] = 0x7f;
    assertThatThrownBy(() -> decode(stream, 1 << 20)).hasMessageContaining("length of piece");
  }

  @Test
  void usersAndRolesOfAnySizeLoad() {
    Request role =
        new Request.ChangeAuth(
            AuthChange.of(AuthChange.Kind.ADD_ROLE, "", "r".repeat(2 * MAX_ITEM)));
    Keyspace keyspace = keyspace(10, 10).evaluate(role, Limits.DEFAULT, 1).next();
    assertThat(decode(stream(keyspace), 1 << 20).auth().roles()).hasSize(1);
  }
}
