package conclave.backup.repository;

import conclave.keyspace.DivergedException;
import conclave.protocol.JuteReader;
import conclave.protocol.MalformedRecordException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongPredicate;

/**
 * Passes the content of one copy or log to a visitor. After a failure it can read the file again,
 * and then skips the records that the visitor has.
 */
final class ContentReader {
  private final String name;
  private final Encryption encryption;
  private final LongPredicate isItsId;
  private final ContentVisitor visitor;
  private long visitedRecords;

  ContentReader(String name, Encryption encryption, LongPredicate isItsId, ContentVisitor visitor) {
    this.name = name;
    this.encryption = encryption;
    this.isItsId = isItsId;
    this.visitor = visitor;
  }

  /** Reads and verifies the whole file. The caller closes it. */
  Label read(InputStream file) throws IOException {
    try (RecordReader in = new RecordReader(name, file, encryption)) {
      if (!isItsId.test(in.next(RecordType.BEGIN).readLong())) {
        throw new DamagedFileException(name, "has the content of another file");
      }
      for (long records = 0; ; records++) {
        RecordReader.Item item = in.next();
        if (item.type() == RecordType.LABEL) {
          return Label.read(new JuteReader(item.bytes())).withStoredBytes(in.finish());
        }
        if (records == visitedRecords) {
          visit(item);
          visitedRecords++;
        }
      }
    } catch (MalformedRecordException | DivergedException e) {
      throw new DamagedFileException(name, "can't be replayed: " + e.getMessage())
          .inVerifiedContent();
    }
  }

  private void visit(RecordReader.Item item) throws IOException {
    try {
      switch (item.type()) {
        case SNAPSHOT -> visitor.snapshot(item.bytes());
        case TRANSACTION -> visitor.transaction(item.bytes());
        case INDEX, BEGIN, LABEL -> throw new MalformedRecordException("unexpected " + item.type());
      }
    } catch (DamagedFileException e) {
      throw e.inVerifiedContent();
    }
  }
}
