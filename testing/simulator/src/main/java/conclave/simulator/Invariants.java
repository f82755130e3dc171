package conclave.simulator;

import static conclave.protocol.Zxid.hex;

import conclave.consensus.Leading;
import conclave.consensus.Membership;
import conclave.protocol.JuteReader;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Txn;
import conclave.protocol.Zxid;
import conclave.replica.identity.Conflict;
import conclave.replica.role.Replica;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;

/** Checks what must be true of the members after every step. */
final class Invariants {
  /** The number of terms that a tree remembers. */
  private static final int MAX_TERMS = 256;

  private final Scheduler scheduler;
  private final Options options;
  private final CommittedLog log;
  private final List<Member> members;
  private final Quorums quorums;

  /** The leader of each epoch. */
  private final Map<Long, Long> leaders = new HashMap<>();

  /** Entries that a member has logged and that aren't committed yet, by zxid and hash. */
  private final Map<Long, byte[]> uncommitted = new HashMap<>();

  private final HeartbeatChecker heartbeats = new HeartbeatChecker();
  private final CertaintyChecker certainty;

  Invariants(
      Scheduler scheduler,
      Options options,
      List<Member> members,
      Quorums quorums,
      CommittedLog log) {
    this.scheduler = scheduler;
    this.options = options;
    this.members = members;
    this.quorums = quorums;
    this.log = log;
    this.certainty = new CertaintyChecker(scheduler, options);
  }

  CertaintyChecker certainty() {
    return certainty;
  }

  CommittedLog log() {
    return log;
  }

  HeartbeatChecker heartbeats() {
    return heartbeats;
  }

  Quorums quorums() {
    return quorums;
  }

  /**
   * @param found the zxid or epoch that may break the guarantee
   */
  private void check(boolean isKept, String guarantee, Member member, long found) {
    if (!isKept) {
      throw new Violation(
          guarantee,
          "server=%s found=%s committed=%s log=(%s) state=(%s)"
              .formatted(member.sid(), hex(found), hex(log.last()), member.log(), member.state()));
    }
  }

  // --- the log of a member

  void appended(Member member, long zxid, byte[] entry) {
    long hash = hash(entry);
    member.log().entries().add(zxid, hash);
    if (!log.has(zxid)) {
      uncommitted.put(key(zxid, hash), entry);
    } else if (!log.has(zxid, hash)) {
      scheduler.log(
          () -> "server " + member.sid() + " logs another transaction as committed " + hex(zxid));
    }
  }

  /** A leader has ordered a transaction. */
  void ordered(SimulatedHost host, long zxid, byte[] entry) {
    LoggedTxn txn = LoggedTxn.read(new JuteReader(entry));
    if (txn.txn() instanceof Txn.CloseSession && txn.header().cxid() == 0) {
      heartbeats.checkExpiry(host, txn.header().clientId());
      host.activity.checkExpiry(host, txn.header().clientId());
    }
    // A leader that has lost its quorum without noticing may continue in its own epoch.
    boolean isUsed = Zxid.epoch(zxid) == Zxid.epoch(log.last()) && zxid <= log.last();
    check(!isUsed, "a zxid is used once", host.member, zxid);
  }

  void truncating(Member member, long zxid) {
    if (member.state().isComplete) {
      boolean isUnserved = zxid >= member.state().checkedZxid;
      check(isUnserved, "nothing committed is truncated", member, zxid);
      // Other members may have counted on what this one doesn't know to be committed.
      ZxidTable own = member.log().entries();
      for (int i = own.indexBehind(zxid); i < own.size(); i++) {
        long last = own.zxid(i);
        check(
            !log.has(last, own.hash(i)) || isOnOtherDisks(member, last, own.hash(i)),
            "nothing committed is truncated",
            member,
            last);
      }
    }
    member.log().truncating(zxid);
  }

  /**
   * Whether a quorum without that member has the transaction. Without {@link
   * QuorumFeatures#LEADER_ACKS}, a leader lets a follower truncate what isn't committed yet, and
   * sends it again.
   */
  private boolean isOnOtherDisks(Member member, long zxid, long hash) {
    return options.mixedVersions
        && quorums.canCommit(zxid, other -> other != member && hasOrHad(other, zxid, hash));
  }

  /** A member keeps its files, because it can't prove that a leader has its transactions. */
  void keepsFiles(Member member, long afterZxid) {
    boolean mayLackProof =
        !options.isOneVersion() || member.state().mayLackMark || leaders.size() >= MAX_TERMS;
    check(mayLackProof, "a routine synchronisation keeps no files", member, afterZxid);
  }

  void installing(Member member, long zxid) {
    ObservedMember state = member.state();
    check(zxid >= state.checkedZxid, "a server never goes back in time", member, zxid);
    state.installing = zxid;
  }

  void installed(Member member, long zxid) {
    member.state().installing = -1;
    member.log().installed(zxid);
  }

  /** A new process has read the files. */
  void restarted(Member member, long lastZxid, long accepted, long current, boolean isComplete) {
    MemberLog own = member.log();
    ObservedMember state = member.state();
    state.acceptedOnDisk = accepted;
    state.currentOnDisk = current;
    check(isComplete || !state.isComplete, "intact data is never discarded", member, lastZxid);
    if (!isComplete) {
      own.installed(lastZxid);
      state.lostData(accepted, current);
      return;
    }
    check(
        accepted >= current && accepted >= state.acceptedSent && current >= state.currentSent,
        "an epoch that was sent survives a restart",
        member,
        accepted);
    if (!member.isLogging()) {
      // It starts with its last snapshot, and accepts only clients that haven't seen more.
      own.installed(lastZxid);
      state.checkedZxid = Math.min(state.checkedZxid, lastZxid);
      return;
    }
    if (lastZxid == state.installing) {
      own.installed(lastZxid);
      return;
    }
    check(
        lastZxid >= own.acknowledged() && lastZxid >= own.durableZxid(),
        "durable and acknowledged transactions survive a restart",
        member,
        lastZxid);
    check(own.has(lastZxid), "a server finds what it has logged", member, lastZxid);
    own.recovered(lastZxid);
    if (member.wasHosted()) {
      // It may have served transactions that weren't on its own disk yet.
      state.checkedZxid = Math.min(state.checkedZxid, lastZxid);
    }
  }

  // --- packets

  void sent(Member member, QuorumPacket packet, boolean toLeader) {
    QuorumPacketType type = packet.type();
    if (type == null) {
      return;
    }
    long zxid = packet.zxid();
    ObservedMember state = member.state();
    switch (type) {
      case ACK -> {
        if (toLeader && zxid == 0) {
          return;
        }
        if (toLeader && Zxid.counter(zxid) == 0) {
          acknowledgesNewLeader(member, Zxid.epoch(zxid));
          return;
        }
        check(
            zxid <= member.log().durableZxid(),
            "a server acknowledges what is on its disk",
            member,
            zxid);
        if (toLeader) {
          member.log().acknowledged(zxid);
        } else {
          member.log().leaderAcknowledged(zxid);
        }
      }
      case ACKEPOCH -> {
        if (!state.isObserving) {
          accepts(member, state.proposedEpoch);
        }
      }
      case OBSERVERINFO -> {
        state.isObserving = true;
        checkOnDisk(member, state.acceptedOnDisk, Zxid.epoch(zxid));
      }
      case FOLLOWERINFO -> {
        state.isObserving = false;
        accepts(member, Zxid.epoch(zxid));
      }
      case LEADERINFO -> {
        // A refusal has no epoch.
        if (zxid != 0) {
          accepts(member, Zxid.epoch(zxid));
        }
      }
      default -> {}
    }
  }

  private void acknowledgesNewLeader(Member member, long epoch) {
    ObservedMember state = member.state();
    checkOnDisk(member, state.currentOnDisk, epoch);
    state.currentSent = Math.max(state.currentSent, epoch);
    checkHasBeginning(member, epoch);
    member.log().acknowledged(state.beforeNewLeader);
    state.beforeNewLeader = -1;
  }

  /** A learner enters an epoch, by writing or acknowledging it. */
  void checkHasBeginning(Member member, long epoch) {
    check(
        member.log().durableZxid() >= member.state().beforeNewLeader,
        "an epoch is entered when everything before NEWLEADER is durable",
        member,
        epoch);
  }

  private void accepts(Member member, long epoch) {
    ObservedMember state = member.state();
    checkOnDisk(member, state.acceptedOnDisk, epoch);
    check(epoch >= state.acceptedSent, "an accepted epoch never decreases", member, epoch);
    state.acceptedSent = epoch;
  }

  private void checkOnDisk(Member member, long onDisk, long epoch) {
    check(epoch <= onDisk, "an epoch is on disk before it is sent", member, epoch);
  }

  // --- batches of the replica

  /**
   * The replica has finished a batch of inputs.
   *
   * @param served whether it served clients or led during the batch. Then everything that it has
   *     applied is committed
   */
  void finished(SimulatedHost host, boolean served) {
    Replica replica = host.replica();
    Member member = host.member;
    check(
        replica.state().digestMismatches() == 0,
        "every tree has the leader's digest",
        member,
        replica.state().lastAppliedZxid());
    check(
        replica.epochs().accepted() >= replica.epochs().current(),
        "the accepted epoch is not less than the current one",
        member,
        replica.epochs().accepted());
    check(
        replica.state().lastAppliedZxid() >= replica.history().committedZxid(),
        "a commit is applied in the batch in which it arrives, however slow the disk is",
        member,
        replica.history().committedZxid());
    for (Conflict conflict : replica.conflicts()) {
      if (!host.ensemble.mixUps().wasStranger(conflict.server())) {
        throw new Violation(
            "no member of the ensemble is refused",
            "server=" + member.sid() + " " + conflict.description());
      }
    }
    Leading leading = replica.leading();
    boolean leads = host.isLeading();
    if (leading != null && leads) {
      established(host, leading.epoch());
    }
    if (host.isServing()) {
      certainty.serves(host);
    }
    if (leads || served || host.isServing()) {
      checkApplied(member, replica.state().lastAppliedZxid());
      member.state().mayLackMark &= !((leads || host.isServing()) && host.hasWrittenMark());
      long version = replica.memberships().current().version();
      // A leader may crash between activating a configuration and announcing its commit.
      boolean isAdopted = !leads && !host.isServing() && isInForceAtAnother(host, version);
      check(
          Zxid.counter(version) == 0 || log.has(version) || isAdopted,
          "a configuration in force is committed",
          member,
          version);
    }
  }

  private static boolean isInForceAtAnother(SimulatedHost host, long version) {
    return host.ensemble.members().stream()
        .anyMatch(other -> other != host.member && other.configuration().version() == version);
  }

  private void established(SimulatedHost host, long epoch) {
    Member member = host.member;
    Long other = leaders.putIfAbsent(epoch, member.sid());
    if (other != null && other != member.sid()) {
      throw new Violation(
          "an epoch has one leader", "epoch=" + epoch + " leaders=" + other + "," + member.sid());
    }
    if (other == null) {
      host.log(() -> "leads epoch " + epoch);
      host.activity.leads(host.replica().state().sessions(), host.turnMs());
      checkHasAllBefore(member, epoch);
    }
  }

  /** After a pause, a leader may begin when later epochs exist. It needs nothing of those. */
  private void checkHasAllBefore(Member member, long epoch) {
    int index = log.indexBehind(Zxid.beginOf(epoch)) - 1;
    if (index >= 0) {
      long last = log.zxid(index);
      check(
          member.log().has(last, log.hash(index)),
          "a new leader has all committed transactions",
          member,
          last);
    }
  }

  /** What a serving member has applied is committed, and the same everywhere. */
  private void checkApplied(Member member, long applied) {
    long checked = member.state().checkedZxid;
    if (applied == checked) {
      return;
    }
    check(applied > checked, "a server never goes back in time", member, applied);
    MemberLog own = member.log();
    ZxidTable entries = own.entries();
    check(own.has(applied), "a server applies what it has logged", member, applied);
    if (own.base() > log.last()) {
      commitSnapshot(member);
    }
    int end = entries.indexBehind(applied);
    for (int i = entries.indexBehind(checked); i < end; i++) {
      long zxid = entries.zxid(i);
      if (zxid > log.last()) {
        commit(member, zxid, entries.hash(i));
      } else {
        check(
            log.has(zxid, entries.hash(i)),
            "all servers apply the same transactions",
            member,
            zxid);
      }
    }
    member.state().checkedZxid = applied;
  }

  /**
   * A member serves with the snapshot of a leader that crashed before any member was seen to serve
   * in its epoch. The log of the leader contains the snapshot's transactions.
   */
  private void commitSnapshot(Member member) {
    long base = member.log().base();
    for (Member other : members) {
      ZxidTable entries = other.log().entries();
      if (entries.has(base)) {
        for (int i = entries.indexBehind(log.last()); i <= entries.indexOf(base); i++) {
          commit(other, entries.zxid(i), entries.hash(i));
        }
        return;
      }
    }
    check(false, "a committed transaction was logged", member, base);
  }

  private void commit(Member member, long zxid, long hash) {
    byte[] entry = uncommitted.remove(key(zxid, hash));
    if (entry == null) {
      throw new Violation(
          "a committed transaction was logged", "server=" + member.sid() + " zxid=" + hex(zxid));
    }
    LoggedTxn txn = LoggedTxn.read(new JuteReader(entry));
    if (txn.txn() instanceof Txn.SetData set && set.type() == OpCode.RECONFIG) {
      quorums.inForce(Membership.parse(new String(set.data(), StandardCharsets.UTF_8)));
    }
    boolean hasQuorum =
        quorums.canCommit(zxid, other -> hasOrHad(other, zxid, hash))
            || members.stream()
                .anyMatch(other -> other.state().isSoleVoter && other.log().hasDurably(zxid, hash));
    check(hasQuorum, "a committed transaction is on the disks of a quorum", member, zxid);
    certainty.committed(txn);
    log.keys().commit(txn, scheduler.nowUs());
    log.commit(txn, hash);
  }

  /** A member counts with what it had on disk when it acknowledged, even if that is damaged now. */
  private static boolean hasOrHad(Member member, long zxid, long hash) {
    return member.log().hasDurably(zxid, hash)
        || !member.state().isComplete && zxid <= member.log().everAcknowledged();
  }

  /** Whether a member's transaction with that zxid is committed. */
  boolean isCommitted(int server, long zxid) {
    int index = log.indexOf(zxid);
    return index >= 0 && members.get(server).log().has(zxid, log.hash(index));
  }

  private static long hash(byte[] entry) {
    CRC32 crc = new CRC32();
    crc.update(entry);
    return Randoms.mix(crc.getValue() << 32 ^ Arrays.hashCode(entry));
  }

  private static long key(long zxid, long hash) {
    return Randoms.mix(zxid) ^ hash;
  }
}
