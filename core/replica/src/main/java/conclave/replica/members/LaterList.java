package conclave.replica.members;

import conclave.consensus.Membership;
import conclave.protocol.EnsembleMember;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A server's unproved claim that the members have changed without this one. It only decides what
 * the operator is advised.
 *
 * @param address the IP address from which that server has connected
 * @param version of its configuration
 * @param outdatedLine for lists without versions, what {@link #lineOf} gives for this member's
 *     list; otherwise empty
 */
public record LaterList(long sid, String address, long version, String outdatedLine) {
  /** Whether a member with that configuration has caught up with the change. */
  public boolean isCoveredBy(Membership own) {
    return own.version() > version
        || own.version() == version && !lineOf(own, sid).equals(outdatedLine);
  }

  /** A server's addresses in a list; empty if it isn't listed. */
  static String lineOf(Membership list, long sid) {
    EnsembleMember member = list.member(sid);
    return member == null
        ? ""
        : member.addresses().stream()
            .map(each -> each.host() + ":" + each.quorumPort())
            .collect(Collectors.joining("|"));
  }

  /** Names the servers, and the step that loses nothing. */
  public static String advice(List<LaterList> claims, boolean isReconfigEnabled) {
    return """
    A later list of members is reported by %s. This server may have missed a change of the \
    members, and takes no list from %s. A recovery here would LOSE the later writes. If that \
    machine is yours, stop this server, %s, and start it. That loses nothing.\
    """
        .formatted(
            claims.stream()
                .map(each -> "server " + each.sid + " at " + each.address)
                .collect(Collectors.joining(" and ")),
            isReconfigEnabled
                ? "an unknown address without TLS or SASL"
                : "another server without reconfigEnabled",
            isReconfigEnabled
                ? "copy the file that dynamicConfigFile names there into the directory of this server's zoo.cfg (with etcd's flags: DATA-DIR/member/zoo.cfg), set dynamicConfigFile to the copy"
                : "give it the server.N lines of that machine");
  }

  public static byte[] toBytes(List<LaterList> claims) {
    JuteWriter out = new JuteWriter();
    out.writeVector(
        claims,
        (to, each) -> {
          to.writeLong(each.sid);
          to.writeString(each.address);
          to.writeLong(each.version);
          to.writeString(each.outdatedLine);
        });
    return out.toByteArray();
  }

  /** Reads the content of the file, which is null if that is missing. */
  public static List<LaterList> read(byte @Nullable [] stored) {
    return stored == null
        ? List.of()
        : new JuteReader(stored)
            .readVector(in ->
                new LaterList(in.readLong(), in.readString(), in.readLong(), in.readString()));
  }
}
