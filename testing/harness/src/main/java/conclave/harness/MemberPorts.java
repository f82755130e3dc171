package conclave.harness;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The loopback ports of a member of an ensemble. In a list, the first member has the id 1. */
public record MemberPorts(int client, int quorum, int election) {

  public static MemberPorts free() {
    return new MemberPorts(FreePorts.next(), FreePorts.next(), FreePorts.next());
  }

  /** Returns free ports for an ensemble. */
  public static List<MemberPorts> free(int members) {
    return Stream.generate(MemberPorts::free).limit(members).toList();
  }

  /** Returns the lines {@code server.N=...} of {@code zoo.cfg} for an ensemble of voters. */
  public static List<String> serverLines(List<MemberPorts> members) {
    return IntStream.range(0, members.size())
        .mapToObj(i -> "server." + (i + 1) + "=" + members.get(i).peerAddress())
        .toList();
  }

  /** The address for the other members: {@code host:quorumPort:electionPort}. */
  public String peerAddress() {
    return "127.0.0.1:" + quorum + ":" + election;
  }
}
