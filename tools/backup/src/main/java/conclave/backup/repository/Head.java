package conclave.backup.repository;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.state.Lineage;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The end of a history, with all that is needed to recognise that history again.
 *
 * @param previousZxid the transaction before the last one
 * @param fingerprint of the last transaction's header; 0 if only a snapshot has it
 * @param revision of etcd's keys; 0 if there are none
 * @param birthmarks hashes of czxid and ctime of old znodes. Only trees with a common past share
 *     one
 */
public record Head(
    Lineage.Position position,
    long previousZxid,
    long fingerprint,
    long revision,
    List<Long> birthmarks) {
  private static final int MOST_BIRTHMARKS = 256;

  public Head {
    birthmarks = List.copyOf(birthmarks);
  }

  public long zxid() {
    return position.zxid();
  }

  /** Returns the ensemble's id; 0 if it has none. */
  public long ensembleId() {
    return position.ensembleId();
  }

  /** Returns the later of two heads of one history, with the birthmarks of both. */
  Head merge(Head other) {
    Head later =
        other.zxid() > zxid() || (other.zxid() == zxid() && fingerprint == 0) ? other : this;
    List<Long> both =
        Stream.concat(other.birthmarks.stream(), birthmarks.stream())
            .distinct()
            .limit(MOST_BIRTHMARKS)
            .toList();
    return new Head(
        later.position,
        later.previousZxid,
        later.fingerprint,
        Math.max(revision, other.revision),
        both);
  }

  /** Whether the other history has a common past with this one, or this one has no data yet. */
  public boolean isRelatedTo(Head other) {
    return !Collections.disjoint(birthmarks, other.birthmarks)
        || (ensembleId() == 0 ? birthmarks.isEmpty() : ensembleId() == other.ensembleId());
  }

  void write(JuteWriter out) {
    Lineage.Term term = position.term();
    LongStream.of(
            ensembleId(),
            zxid(),
            term.zxid(),
            term.previousZxid(),
            term.token(),
            previousZxid,
            fingerprint,
            revision)
        .forEach(out::writeLong);
    out.writeVector(birthmarks, JuteWriter::writeLong);
  }

  static Head read(JuteReader in) {
    var position =
        new Lineage.Position(
            in.readLong(),
            in.readLong(),
            new Lineage.Term(in.readLong(), in.readLong(), in.readLong()));
    return new Head(
        position, in.readLong(), in.readLong(), in.readLong(), in.readVector(JuteReader::readLong));
  }
}
