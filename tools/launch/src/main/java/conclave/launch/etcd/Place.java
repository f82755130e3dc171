package conclave.launch.etcd;

import conclave.protocol.EnsembleMember;
import conclave.protocol.MembershipText;
import conclave.server.config.Settings;
import java.util.Map;
import java.util.TreeMap;

/**
 * A server's place in its ensemble.
 *
 * @param members the {@code server.N} settings, or {@code dynamicConfigFile}
 */
record Place(long id, String clusterToken, Map<String, String> members) {

  static Place in(MembershipText config, long id, String clusterToken) {
    Map<String, String> members = new TreeMap<>();
    for (EnsembleMember member : config.members().values()) {
      members.put("server." + member.serverId(), member.text());
    }
    return new Place(id, clusterToken, members);
  }

  void addTo(ConfigLines settings) {

    settings.set(Settings.ETCD_CLUSTER_TOKEN.name(), clusterToken);
    members.forEach(settings::set);
  }
}
