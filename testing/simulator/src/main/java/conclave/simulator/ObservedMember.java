package conclave.simulator;

import static conclave.protocol.Zxid.hex;

/**
 * What {@link Invariants} know of one member, over all of its processes. Zxids and epochs are 0
 * until there is one.
 */
final class ObservedMember {
  /** Whether the member has everything that it ever acknowledged, as far as it can know. */
  boolean isComplete = true;

  /** Whether it has got an empty disk, which its files don't show, and isn't resynchronised. */
  boolean isEmptied;

  /** Whether an oracle permits it to decide alone, or has done so lately. */
  boolean isSoleVoter;

  /** Whether it last introduced itself as an observer, whose promises aren't counted. */
  boolean isObserving;

  /** Whether it may have lost a part of its commit mark, and hasn't served with a new one since. */
  boolean mayLackMark;

  /** Everything that it has applied up to here was compared with the committed log. */
  long checkedZxid;

  /** The epochs in its files. */
  long acceptedOnDisk;

  long currentOnDisk;

  /** The highest epochs that it has told other members. */
  long acceptedSent;

  long currentSent;

  /** The epoch that a leader has last proposed to it. */
  long proposedEpoch;

  /** The zxid of a snapshot that is being installed, or -1. */
  long installing = -1;

  /** The last transaction before an unacknowledged NEWLEADER, or -1. */
  long beforeNewLeader = -1;

  /** Its disk was damaged or replaced, so nothing that it has sent is binding. */
  void lostData(long accepted, long current) {
    acceptedSent = accepted;
    currentSent = current;
    checkedZxid = 0;
  }

  @Override
  public String toString() {
    return "checked=%s accepted=%s acceptedSent=%s current=%s currentSent=%s beforeNewLeader=%s"
        .formatted(
            hex(checkedZxid),
            acceptedOnDisk,
            acceptedSent,
            currentOnDisk,
            currentSent,
            hex(beforeNewLeader));
  }
}
