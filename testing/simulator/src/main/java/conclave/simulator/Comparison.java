package conclave.simulator;

import conclave.keyspace.Keyspace;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import conclave.state.StateMachine;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** Compares the data of all members with the model, after all have applied everything. */
final class Comparison {
  private Comparison() {}

  static void run(List<Member> members, CommittedLog log) {
    TreeModel model = log.model();
    Keyspace keys = log.keys().keyspace();
    long digest = stateOf(members.get(0)).digest();
    for (Member member : members) {
      StateMachine state = stateOf(member);
      check(state.digest() == digest, member, "digest=" + state.digest() + " of=" + digest);
      Keyspace own = state.keys().keyspace();
      check(
          own.digest() == keys.digest()
              && own.revision() == keys.revision()
              && own.compactRevision() == keys.compactRevision(),
          member,
          "keys: revision=" + own.revision() + " model=" + keys.revision());
      check(state.sessions().equals(model.sessions()), member, "sessions=" + state.sessions());
      for (String path : model.paths()) {
        // The statistics of quotas are in no transaction.
        if (!path.equals(Paths.ROOT)
            && !path.equals(Paths.ZOOKEEPER)
            && !path.startsWith(Paths.QUOTA)) {
          compare(member, state, path, Objects.requireNonNull(model.now(path)));
        }
      }
      state
          .ephemerals()
          .forEach((owner, paths) ->
              check(
                  paths.isEmpty() || model.sessions().containsKey(owner),
                  member,
                  "ephemerals of an ended session: " + paths));
    }
  }

  private static StateMachine stateOf(Member member) {
    return Objects.requireNonNull(member.host()).replica().state();
  }

  private static void compare(Member member, StateMachine state, String path, TreeModel.Node node) {
    Stat stat = state.stat(path);
    check(
        stat != null
            && HistoryChecker.shows(stat, node)
            && Arrays.hashCode(state.data(path)) == node.dataHash,
        member,
        "path=" + path + " stat=" + stat + " model=" + node);
  }

  private static void check(boolean isEqual, Member member, String details) {
    if (!isEqual) {
      throw new Violation(
          "all members have the same data in the end", "server=" + member.sid() + " " + details);
    }
  }
}
