package conclave.consensus;

import conclave.protocol.MalformedRecordException;
import conclave.protocol.Zxid;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configurations of other voters, from their votes, where they have other voters than this
 * server's.
 *
 * <p>Without {@code reconfig}, members change by editing {@code zoo.cfg} on one server after the
 * other. Meanwhile, majorities of the old and of the new configuration may have no server in
 * common: {2, 3} of three and {1, 4, 5} of five. So while voters report another configuration, an
 * election also requires a quorum of that one.
 *
 * <p>A report counts while its sender is connected, so that a misconfigured server can't block the
 * others once it is stopped. Only the configuration of the last leader counts until the next
 * leader, because it decided about the last writes.
 */
public final class ReportedConfigurations {
  private final Map<Long, Membership> byVoter = new HashMap<>();
  private @Nullable Membership ofLastLeader;
  private Membership own;
  private Membership electorate;

  ReportedConfigurations(Membership own) {
    this.own = own;
    this.electorate = own;
  }

  /** Changes this server's configuration. Votes are counted by it from the next round on. */
  public void configure(Membership newer) {
    own = newer;
    if (Zxid.counter(own.version()) != 0) {
      // After a committed reconfiguration, the servers' files don't matter.
      byVoter.clear();
      ofLastLeader = null;
    }
    combine();
  }

  private void combine() {
    electorate =
        own.beside(
            Stream.concat(byVoter.values().stream(), Stream.ofNullable(ofLastLeader))
                .filter(other -> !other.decidesAs(own))
                .toList());
  }

  /** This server's configuration, combined with the reported ones. */
  Membership electorate() {
    return electorate;
  }

  /** Whether an election requires quorums of reported configurations, too. */
  public boolean areNeeded() {
    return electorate != own;
  }

  /** Handles the configuration in a vote. Returns whether the reports have changed. */
  boolean heard(long from, @Nullable String text) {
    if (text == null) {
      return false;
    }
    Membership reported = own.isVoter(from) ? differing(from, text) : null;
    if (reported == null) {
      return lost(from);
    }
    Membership before = byVoter.put(from, reported);
    combine();
    return before == null || !before.decidesAs(reported);
  }

  /** Returns null if the same voters decide, or if the report must be ignored. */
  private @Nullable Membership differing(long from, String text) {
    if (text.equals(own.text())) {
      return null;
    }
    try {
      Membership reported = Membership.parse(text);
      // Of two configurations by reconfig, the later one replaces the other: see Memberships.
      boolean isFromFile =
          Zxid.counter(reported.version()) == 0 && Zxid.counter(own.version()) == 0;
      return isFromFile && reported.mayLead(from) && !reported.decidesAs(own) ? reported : null;
    } catch (MalformedRecordException e) {
      return null;
    }
  }

  /** The connection to that server has ended. Returns whether the reports have changed. */
  boolean lost(long server) {
    boolean hasChanged = byVoter.remove(server) != null;
    if (hasChanged) {
      combine();
    }
    return hasChanged;
  }

  /** A quorum follows that leader. */
  void established(long leader) {
    ofLastLeader = byVoter.get(leader);
    combine();
  }

  /** The connected voters with other voters in their configuration. */
  public SortedSet<Long> differing() {
    return new TreeSet<>(byVoter.keySet());
  }

  /** Whether all these voters accept that server as a leader. */
  boolean canAllFollow(long leader) {
    return byVoter.values().stream().allMatch(other -> other.mayLead(leader));
  }
}
