package conclave.launch.etcd;

import conclave.protocol.EnsembleMember;
import conclave.protocol.MembershipText;
import java.util.Map;
import java.util.TreeMap;

/**
 * A server's place in its ensemble.
 *
 * @param members the {@code server.N} settings, or {@code dynamicConfigFile}
 * @param isLate whether others have data, which this server may have acknowledged and lost
 */
record Place(long id, String clusterToken, Map<String, String> members, boolean isLate) {
  Place(long id, String clusterToken, Map<String, String> members) {
    this(id, clusterToken, members, false);
  }

  static Place in(MembershipText config, long id, String clusterToken) {
    Map<String, String> members = new TreeMap<>();
    for (EnsembleMember member : config.members().values()) {
      members.put("server." + member.serverId(), member.text());
    }
    return new Place(id, clusterToken, members);
  }

  Place late() {
    return new Place(id, clusterToken, members, true);
  }

  void addTo(Settings settings) {
    if (isLate) {
      // It has no vote until a leader has sent it the data.
      settings.set("db.autocreate", "false");
    }
    settings.set("etcdClusterToken", clusterToken);
    members.forEach(settings::set);
  }
}
