package conclave.backup.repository;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.Zxid;
import conclave.state.Lineage;

/**
 * One history in a repository. A restore, a recovery or a loss of commits begins another.
 *
 * @param number counts from 1
 * @param origin tells apart the branches that two writers have given one number
 * @param parent the branch with which it has a common past; 0 if there is none
 * @param forkZxid the parent's last transaction that a restore or a recovery kept; 0 if unknown
 */
public record Branch(int number, long origin, int parent, long forkZxid, Head head) {

  public Branch at(Head next) {
    return new Branch(number, origin, parent, forkZxid, next);
  }

  /** Describes the branch for the user. */
  public String text() {
    String past =
        parent == 0
            ? ""
            : forkZxid == 0
                ? ", diverged from branch " + parent
                : ", forked from branch " + parent + " at " + Zxid.hex(forkZxid);
    return "Branch " + number + " (ensemble id " + Lineage.format(head.ensembleId()) + past + ")";
  }

  void write(JuteWriter out) {
    out.writeInt(number);
    out.writeLong(origin);
    out.writeInt(parent);
    out.writeLong(forkZxid);
    head.write(out);
  }

  static Branch read(JuteReader in) {
    return new Branch(in.readInt(), in.readLong(), in.readInt(), in.readLong(), Head.read(in));
  }
}
