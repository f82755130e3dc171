package conclave.etcd.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The write-ahead log that etcd's restore writes. After the header, it has one entry that adds each
 * member, Raft's state, and the mark of a snapshot. A server appends to that before it changes a
 * key.
 *
 * @param members the JSON of each member, with {@code name} and {@code peerURLs}, by etcd's id
 */
public record RestoredLog(long clusterId, long memberId, Map<Long, String> members) {
  /** Far more than the entries of all members need. The rest of the file is preallocated. */
  private static final int READ_BYTES = 1 << 20;

  // The types of walpb.Record
  private static final long METADATA = 1;
  private static final long ENTRY = 2;
  private static final long STATE = 3;
  private static final long CHECKSUM = 4;
  private static final long SNAPSHOT = 5;
  private static final List<Long> FIRST_TYPES = List.of(CHECKSUM, METADATA, SNAPSHOT);
  private static final List<Long> LAST_TYPES = List.of(STATE, SNAPSHOT);

  // The numbers of fields in walpb.Record, Metadata, raftpb.Entry and raftpb.ConfChange
  private static final int TYPE = 1;
  private static final int RECORD_CHECKSUM = 2;
  private static final int RECORD_DATA = 3;
  private static final int OWN_ID = 1;
  private static final int CLUSTER_ID = 2;
  private static final int ENTRY_DATA = 4;
  private static final int ADDED_ID = 3;
  private static final int ADDED_JSON = 4;

  private static final long CONFIGURATION_CHANGE = 1;

  /** Returns nothing for any other log: one that a server has written to, or an incomplete one. */
  public static Optional<RestoredLog> read(FileChannel file) throws IOException {
    try {
      return parse(records(BoltReader.read(file, 0, (int) Math.min(file.size(), READ_BYTES))));
    } catch (InvalidProtocolBufferException damaged) {
      return Optional.empty();
    }
  }

  /** The index of the last entry, which the restore also writes into the database. */
  public long lastIndex() {
    return members.size();
  }

  /** Returns no records unless all are intact, and only zeros follow them. */
  private static List<UnknownFieldSet> records(ByteBuffer bytes) throws IOException {
    bytes.order(ByteOrder.LITTLE_ENDIAN).rewind();
    List<UnknownFieldSet> records = new ArrayList<>();
    CRC32C checksum = new CRC32C();
    while (bytes.remaining() >= Long.BYTES) {
      // The highest byte has the length of the padding.
      long length = bytes.getLong() << Byte.SIZE >>> Byte.SIZE;
      int padding = (int) (-length & (Long.BYTES - 1));
      if (length + padding > bytes.remaining()) {
        return List.of();
      }
      if (length > 0) {
        UnknownFieldSet record =
            UnknownFieldSet.parseFrom(ByteString.copyFrom(bytes, (int) length));
        bytes.position(bytes.position() + padding);
        checksum.update(bytes(record, RECORD_DATA).toByteArray());
        if (checksum.getValue() != number(record, RECORD_CHECKSUM)) {
          return List.of();
        }
        records.add(record);
      }
    }
    return records;
  }

  private static Optional<RestoredLog> parse(List<UnknownFieldSet> records) throws IOException {
    int count = Math.max(1, records.size() - FIRST_TYPES.size() - LAST_TYPES.size());
    List<Long> types = new ArrayList<>(FIRST_TYPES);
    types.addAll(Collections.nCopies(count, ENTRY));
    types.addAll(LAST_TYPES);
    if (!records.stream().map(each -> number(each, TYPE)).toList().equals(types)) {
      return Optional.empty();
    }
    Map<Long, String> members = new HashMap<>();
    for (UnknownFieldSet record : records.subList(FIRST_TYPES.size(), FIRST_TYPES.size() + count)) {
      UnknownFieldSet entry = message(record, RECORD_DATA);
      if (number(entry, TYPE) != CONFIGURATION_CHANGE) {
        return Optional.empty();
      }
      UnknownFieldSet change = message(entry, ENTRY_DATA);
      members.put(number(change, ADDED_ID), bytes(change, ADDED_JSON).toStringUtf8());
    }
    UnknownFieldSet metadata = message(records.get(types.indexOf(METADATA)), RECORD_DATA);
    return Optional.of(
            new RestoredLog(
                number(metadata, CLUSTER_ID), number(metadata, OWN_ID), Map.copyOf(members)))
        .filter(log -> members.containsKey(log.memberId));
  }

  private static long number(UnknownFieldSet message, int field) {
    return message.getField(field).getVarintList().stream().findFirst().orElse(0L);
  }

  private static ByteString bytes(UnknownFieldSet message, int field) {
    return message.getField(field).getLengthDelimitedList().stream()
        .findFirst()
        .orElse(ByteString.EMPTY);
  }

  private static UnknownFieldSet message(UnknownFieldSet outer, int field) throws IOException {
    return UnknownFieldSet.parseFrom(bytes(outer, field));
  }
}
