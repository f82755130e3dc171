package conclave.replica.role;

import conclave.consensus.Memberships;
import conclave.consensus.Quorum;
import conclave.protocol.Notification;
import conclave.protocol.Notification.Sender;
import conclave.protocol.Zxid;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Explains to the operator why an election finds no leader, and what to do. */
final class MissingQuorum {
  private final Memberships members;

  /** This member, and the connected ones that look for a leader. */
  private final SortedMap<Long, Sender> looking = new TreeMap<>();

  MissingQuorum(Memberships members) {
    this.members = members;
  }

  void voted(long sid, Notification vote) {
    Sender sender = vote.sender();
    if (sender != null) {
      add(sid, sender);
    } else if (vote.leader() == sid) {
      // Other versions show their data only while they vote for themselves.
      add(sid, new Sender(vote.zxid(), vote.zxid() < 0));
    }
  }

  void add(long sid, Sender data) {
    if (members.newest().member(sid) != null || members.current().member(sid) != null) {
      looking.put(sid, data);
    }
  }

  void disconnected(long sid) {
    looking.remove(sid);
  }

  /** The warning that there is no leader, with the voters that are needed. */
  String needed(long forMs, List<Long> notConnected) {
    Object current = members.current().voters();
    Object newest = members.newest().voters();
    String needed =
        current.equals(newest)
            ? "a quorum of voters %s is needed".formatted(current)
            : "a quorum of voters %s and a quorum of %s are needed, because a reconfiguration is"
                    .formatted(current, newest)
                + " pending";
    String reachable =
        notConnected.isEmpty() ? "all are reachable" : "unreachable: " + notConnected;
    return "No leader for %s s: %s; %s.".formatted(forMs / 1000, needed, reachable);
  }

  /** The members' data. */
  String data() {
    String zxids =
        looking.entrySet().stream()
            .filter(each -> each.getValue().lastZxid() >= 0)
            .map(each -> "server " + each.getKey() + " has " + Zxid.hex(each.getValue().lastZxid()))
            .collect(Collectors.joining(", "));
    List<Long> incomplete = incomplete();
    return (zxids.isEmpty() ? "" : " Last zxids: " + zxids + ".")
        + (incomplete.isEmpty()
            ? ""
            : " Servers %s can't vote until a leader resynchronises them: their files were reset, lost or damaged."
                .formatted(incomplete));
  }

  private List<Long> incomplete() {
    return looking.entrySet().stream()
        .filter(each -> each.getValue().isIncomplete())
        .map(Map.Entry::getKey)
        .toList();
  }

  String nextStep(List<Long> notConnected) {
    List<Long> incomplete = incomplete();
    Quorum quorum = members.electorate().quorum();
    if (!quorum.isQuorum(sid -> !incomplete.contains(sid))) {
      return " To continue with the data that is left, run `conclave recover zoo.cfg`.";
    }
    return quorum.isQuorum(sid -> !incomplete.contains(sid) && !notConnected.contains(sid))
        ? ""
        : " Start the unreachable voters. If they are lost for good, run `conclave recover zoo.cfg`.";
  }
}
