package conclave.simulator;

import conclave.consensus.Membership;
import conclave.protocol.EnsembleMember;
import conclave.protocol.MembershipText;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/** The members' configuration files at the start of a simulation. */
final class InitialConfiguration {
  static final int ELECTION_PORT = 3888;

  private final Options options;
  private final long[] weights;
  private final int groups;
  private final Membership all;

  InitialConfiguration(Options options) {
    this.options = options;
    this.weights = weights(options);
    this.groups = options.weights ? options.groups : 1;
    this.all = Membership.parse(text());
  }

  /** With weights, every other voter has 2, and the last voter 0. */
  private static long[] weights(Options options) {
    long[] weights = new long[options.members()];
    Arrays.fill(weights, 0, options.voters, 1);
    if (options.weights) {
      for (int i = 0; i < options.voters; i += 2) {
        weights[i] = 2;
      }
      weights[options.voters - 1] = 0;
    }
    return weights;
  }

  private String text() {
    StringJoiner text = new StringJoiner("\n");
    Map<Integer, StringJoiner> byGroup = new TreeMap<>();
    for (int i = 0; i < options.members(); i++) {
      boolean voter = i < options.voters;
      text.add(server(options.subnet, i + 1, voter));
      if (voter && options.weights) {
        byGroup.computeIfAbsent(i % groups + 1, group -> new StringJoiner(":")).add("" + (i + 1));
        text.add("weight." + (i + 1) + "=" + weights[i]);
      }
    }
    byGroup.forEach((group, sids) -> text.add("group." + group + "=" + sids));
    return text.add("version=0").toString();
  }

  static String server(long sid, boolean voter) {
    return server(0, sid, voter);
  }

  private static String server(int subnet, long sid, boolean voter) {
    return "server.%s=10.0.%s.%s:2888:%s:%s"
        .formatted(sid, subnet, sid, ELECTION_PORT, voter ? "participant" : "observer");
  }

  Quorums quorums(List<Member> members) {
    return new Quorums(members, weights, groups);
  }

  /**
   * The file of one member. With reconfigurations, the last of more than three voters joins later,
   * and only its own file lists it.
   */
  Membership of(int member) {
    int last = all.voters().size() - 1;
    if (!options.reconfigs || last < 3 || member == last) {
      return all;
    }
    TreeMap<Long, EnsembleMember> listed = new TreeMap<>(all.config().members());
    listed.remove(last + 1L);
    return new Membership(new MembershipText(0, listed));
  }
}
