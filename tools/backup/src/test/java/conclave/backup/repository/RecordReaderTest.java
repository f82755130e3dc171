package conclave.backup.repository;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.BigEndian;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordReaderTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 3, 11})
  void intactFramesWithAnIncompleteHeaderAreDamage(int length) throws IOException {
    byte[] header = new byte[12];
    BigEndian.putInt(header, 0, RecordWriter.VERSION);
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (OutputStream frames = new Frames.Output(file)) {
      frames.write(header, 0, length);
    }
    ByteArrayInputStream in = new ByteArrayInputStream(file.toByteArray());

    assertThatThrownBy(() -> new RecordReader("index", in, Encryption.NONE))
        .isInstanceOf(DamagedFileException.class)
        .hasMessageStartingWith("index has an incomplete header.");
  }
}
