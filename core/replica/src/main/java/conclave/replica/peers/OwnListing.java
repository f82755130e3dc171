package conclave.replica.peers;

import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.MembershipText;
import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets an empty server that was started as etcd recognise its ensemble by its own peer URL. Its
 * flags may list no other member, as those of kubeadm's first member do.
 */
final class OwnListing {
  private final long sid;
  private final Supplier<List<HostPort>> ownAddresses;
  private final ElectionSockets host;
  private boolean hasWarned;

  OwnListing(long sid, Supplier<List<HostPort>> ownAddresses, ElectionSockets host) {
    this.sid = sid;
    this.ownAddresses = ownAddresses;
    this.host = host;
  }

  /**
   * Returns what the replica may use of a notification.
   *
   * @param isSenderTrusted whether its configuration counts without this server's address in it
   */
  Notification filter(Notification heard, boolean isSenderListed, boolean isSenderTrusted) {
    String config = heard.config();
    Long listedId = config != null && host.seeksEnsemble() ? ownIdIn(config) : null;
    if (listedId == null) {
      return isSenderTrusted ? heard : heard.withoutConfig();
    }
    if (listedId == sid) {
      return heard;
    }
    String mismatch =
        "A running ensemble has this peer URL as member %s, but this server has started as member %s."
            .formatted(listedId, sid);
    if (!isSenderListed && !hasWarned) {
      hasWarned = true;
      host.warn(mismatch + " Add a running member to --initial-cluster, and restart.");
    } else if (isSenderListed && heard.state() != ServerState.LOOKING) {
      host.exit(mismatch + " Start it again; it then asks the others for its id.");
    }
    // The sender's data must prevent a founding, but no leader may bind this server to its id.
    return heard.withoutConfig().asQuestion(1);
  }

  private @Nullable Long ownIdIn(String config) {
    try {
      return MembershipText.parse(config).members().values().stream()
          .filter(member -> member.addresses().stream().anyMatch(this::isOwn))
          .map(EnsembleMember::serverId)
          .findFirst()
          .orElse(null);
    } catch (MalformedRecordException e) {
      return null;
    }
  }

  private boolean isOwn(EnsembleMember.Address listed) {
    HostPort address = new HostPort(listed.host(), listed.electionPort()).canonical();
    return ownAddresses.get().stream().map(HostPort::canonical).anyMatch(address::equals);
  }
}
