package conclave.consensus;

import static conclave.consensus.Packets.show;

import conclave.protocol.QuorumPacket;
import java.util.ArrayList;
import java.util.List;

/** Records the actions of a leader. */
final class RecordingLeaderPort implements LeaderPort {
  private final List<String> done = new ArrayList<>();
  private final History history;
  boolean snapshotsLater;
  boolean limitsStaleReads;

  /** The server whose introduction needs an endless search in the log. */
  long searchedSid = -1;

  /** The server whose history doesn't fit the leader's. */
  long refusedSid = -1;

  private long limitedLink = -1;
  private int roomPackets = Integer.MAX_VALUE;

  /** Runs when a request arrives. */
  Runnable onRequest = () -> {};

  RecordingLeaderPort(History history) {
    this.history = history;
  }

  /** Returns and clears the recorded actions. */
  List<String> take() {
    List<String> taken = List.copyOf(done);
    done.clear();
    return taken;
  }

  void note(String what) {
    done.add(what);
  }

  @Override
  public boolean limitsStaleReads() {
    return limitsStaleReads;
  }

  @Override
  public Answer admit(long sid, byte[] introduction) {
    return sid == searchedSid ? null : new Answer(sid != refusedSid, new byte[0]);
  }

  /** Lets {@link #room} apply to that link. */
  void limitRoom(long link) {
    limitedLink = link;
  }

  /** Sets how many more packets the limited link accepts. */
  void room(int packets) {
    roomPackets = packets;
  }

  @Override
  public long roomBytes(long link) {
    // Less than any packet, so that each one is asked for.
    return link != limitedLink ? Long.MAX_VALUE : roomPackets > 0 ? 1 : 0;
  }

  @Override
  public void send(long link, QuorumPacket packet) {
    roomPackets -= link == limitedLink ? 1 : 0;
    note(link + " " + show(packet));
  }

  @Override
  public long sendSnapshot(long link) {
    if (snapshotsLater) {
      return SNAPSHOT_LATER;
    }
    note(link + " SNAP " + show(history.committedZxid()));
    return history.committedZxid();
  }

  @Override
  public void close(long link, String why) {
    note(link + " closed: " + why);
  }

  @Override
  public void epochBegins(long epoch) {
    note("epoch " + epoch);
  }

  @Override
  public void lead(long epoch) {
    note("lead " + epoch);
  }

  @Override
  public void committed(Proposal proposal) {
    note("committed " + show(proposal.zxid()));
  }

  @Override
  public void fromLearner(long link, long sid, QuorumPacket packet) {
    note("from " + sid + " " + show(packet));
    onRequest.run();
  }

  @Override
  public void learnerReady(long link, long sid) {
    note("ready " + sid);
  }

  @Override
  public void learnerDisconnected(long link, long sid, boolean wasReady) {
    note("gone " + sid);
  }

  @Override
  public void confirmed(long round) {
    note("confirmed " + round);
  }

  @Override
  public void stepDown(String why) {
    note("stepDown: " + why);
  }
}
