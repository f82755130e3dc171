package conclave.consensus;

import conclave.protocol.EnsembleMember;
import conclave.protocol.MembershipText;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** A configuration: the members, and the quorums of voters that decide. */
public final class Membership {
  private final MembershipText config;
  private final String text;
  private final Quorum quorum;
  private final SortedSet<Long> voters;

  /** The pending configuration that would replace this one. */
  private final @Nullable Membership next;

  /** Different configurations that other voters report. */
  private final List<Membership> reported;

  public Membership(MembershipText config) {
    this.config = config;
    this.text = config.text();
    this.quorum = Quorum.of(config);
    this.next = null;
    this.reported = List.of();
    SortedSet<Long> ids = new TreeSet<>(config.members().keySet());
    ids.removeIf(id -> !mayLead(id));
    this.voters = Collections.unmodifiableSortedSet(ids);
  }

  /** Combines a configuration with others: requires a quorum of each. */
  private Membership(
      Membership own,
      @Nullable Membership next,
      List<Membership> reported,
      List<Membership> others) {
    this.config = own.config;
    this.text = own.text;
    this.next = next;
    this.reported = reported;
    Quorum all = own.quorum;
    SortedSet<Long> ids = new TreeSet<>(own.voters);
    for (Membership other : others) {
      all = new Quorum.Both(all, other.quorum);
      ids.addAll(other.voters);
    }
    this.quorum = all;
    this.voters = Collections.unmodifiableSortedSet(ids);
  }

  public static Membership parse(String text) {
    return new Membership(MembershipText.parse(text));
  }

  /**
   * This configuration while a later one is pending. Other servers may already decide by the later
   * one, so everything requires quorums of both. Only voters of this configuration may lead,
   * because the new ones may lack committed transactions.
   */
  Membership until(Membership later) {
    return new Membership(this, later, List.of(), List.of(later));
  }

  /**
   * This configuration while other voters report others, because {@code server.N} lines are changed
   * on one server after the other. An election requires a quorum of each, so it can't miss what a
   * leader with one of these configurations has committed.
   */
  Membership beside(List<Membership> others) {
    return others.isEmpty() ? this : new Membership(this, next, others, others);
  }

  /** Whether the same voters decide, with the same weights. */
  boolean decidesAs(Membership other) {
    return voters.equals(other.voters)
        && config.groups().equals(other.config.groups())
        && config.weights().equals(other.config.weights());
  }

  /** The same members with another version. */
  Membership withVersion(long version) {
    return new Membership(config.withVersion(version));
  }

  public MembershipText config() {
    return config;
  }

  /** The text in ZooKeeper's format, which is part of each vote. */
  public String text() {
    return text;
  }

  public long version() {
    return config.version();
  }

  public Quorum quorum() {
    return quorum;
  }

  /**
   * Whether these voters are enough to follow their leader. A quorum of one of the combined
   * configurations suffices, because the leader itself needs all of them.
   */
  boolean isEnoughToJoin(LongPredicate electors) {
    return Quorum.of(config).isQuorum(electors)
        || next != null && next.quorum.isQuorum(electors)
        || reported.stream().anyMatch(other -> other.quorum.isQuorum(electors));
  }

  /** Whether this is a combination of configurations. */
  boolean isChanging() {
    return next != null || !reported.isEmpty();
  }

  /** The voters' ids in ascending order. */
  public SortedSet<Long> voters() {
    return voters;
  }

  public boolean isVoter(long serverId) {
    return voters.contains(serverId);
  }

  /** Whether this server knows the leader's address, and it may lead. */
  boolean canFollow(long leader) {
    return mayLead(leader) || next != null && next.mayLead(leader);
  }

  /** Whether that server is a voter of this configuration, not only of a pending one. */
  boolean mayLead(long serverId) {
    EnsembleMember member = member(serverId);
    return member != null && !member.observer();
  }

  /** Whether that server has no vote, not even by a pending configuration. */
  public boolean isObserver(long serverId) {
    return member(serverId) != null && !isVoter(serverId);
  }

  public @Nullable EnsembleMember member(long serverId) {
    return config.members().get(serverId);
  }

  @Override
  public String toString() {
    return next == null ? text : text + " until " + next.text;
  }
}
