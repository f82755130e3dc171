package conclave.server.jmx;

import conclave.server.admin.ServerView;
import conclave.server.config.ServerConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Determines the beans that a server has in its current role, with ZooKeeper's names. The order of
 * a name's keys matters: the patterns of Prometheus's exporter depend on it.
 */
final class BeanNames {
  private static final String ROOT = "org.apache.ZooKeeperService:name0=";
  private static final String TREE = "InMemoryDataTree";

  private final Map<String, Supplier<ReadOnlyBean>> beans = new LinkedHashMap<>();
  private final ServerView view;
  private final RoleBeans roles;

  private BeanNames(ServerView view) {
    this.view = view;
    this.roles = new RoleBeans(view);
  }

  /** Returns a factory for each bean, by object name. */
  static Map<String, Supplier<ReadOnlyBean>> current(ServerView view) {
    BeanNames names = new BeanNames(view);
    String mode = view.mode();
    if (mode.equals("standalone")) {
      names.addStandalone();
    } else {
      names.addRole(names.addMembers(), mode);
    }
    return names.beans;
  }

  private void addStandalone() {
    String server = ROOT + "StandaloneServer_port" + view.clientPort();
    beans.put(server, roles::standalone);
    beans.put(server + ",name1=" + TREE, roles::tree);
  }

  /** Returns the name of this member's bean, which exists even after the member was removed. */
  private String addMembers() {
    ServerConfig config = view.config();
    long ownId = config.directories().serverId();
    MemberBeans members = new MemberBeans(view);
    String ensemble = ROOT + MemberBeans.ensembleName(ownId);
    beans.put(ensemble, members::ensemble);
    for (ServerConfig.EnsembleServer server : config.ensemble().servers().values()) {
      if (server.id() != ownId) {
        beans.put(replica(ensemble, server.id()), () -> members.other(server));
      }
    }
    String self = replica(ensemble, ownId);
    beans.put(self, members::self);
    return self;
  }

  private static String replica(String ensemble, long serverId) {
    return ensemble + ",name1=" + MemberBeans.replicaName(serverId);
  }

  private void addRole(String self, String mode) {
    String prefix = self + ",name2=";
    switch (mode) {
      case "leader" -> addServer(prefix + "Leader", roles::leader);
      case "follower" -> addServer(prefix + "Follower", roles::follower);
      case "observer" -> addServer(prefix + "Observer", roles::observer);
      default -> {
        beans.put(prefix + "LeaderElection", roles::election);
        if (mode.equals("read-only")) {
          addServer(prefix + "ReadOnlyServer", roles::readOnly);
        }
      }
    }
  }

  /** As in ZooKeeper, the tree appears when the member has synchronised. */
  private void addServer(String name, Supplier<ReadOnlyBean> bean) {
    beans.put(name, bean);
    if (view.isServing()) {
      beans.put(name + ",name3=" + TREE, roles::tree);
    }
  }
}
