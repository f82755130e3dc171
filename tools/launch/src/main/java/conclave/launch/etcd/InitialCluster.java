package conclave.launch.etcd;

import conclave.launch.LaunchException;
import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import conclave.protocol.MembershipText;
import conclave.server.config.EtcdUrl;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members that the flags name.
 *
 * @param urls of all members, in the order of their ids in a new ensemble
 */
record InitialCluster(List<EtcdUrl> urls, EtcdUrl own, String token) {
  private static final String CLUSTER = "initial-cluster";
  private static final String ADVERTISE = "initial-advertise-peer-urls";

  /** Also compares this member's URL with the ports that it listens on. */
  static InitialCluster forStart(Arguments arguments) throws LaunchException {
    InitialCluster cluster = read(arguments);
    boolean listensWithTls = arguments.urls("listen-peer-urls").stream().anyMatch(EtcdUrl::tls);
    if (cluster.own().tls() != listensWithTls) {
      arguments.refuse("listen-peer-urls", "use the scheme of this member's URL " + cluster.own());
    }
    return cluster;
  }

  static InitialCluster read(Arguments arguments) throws LaunchException {
    List<EtcdUrl> advertised = arguments.urls(ADVERTISE);
    if (advertised.size() > 1) {
      arguments.refuse(ADVERTISE, "a member has one peer URL");
    }
    arguments.check();
    String name = arguments.text("name");
    Map<String, EtcdUrl> byName =
        arguments.isGiven(CLUSTER) ? byName(arguments) : Map.of(name, advertised.get(0));
    EtcdUrl own = byName.getOrDefault(name, advertised.get(0));
    if (!byName.containsKey(name)) {
      arguments.refuse(CLUSTER, "it has no member with the --name " + name);
    } else if (arguments.isGiven(ADVERTISE) && !isSame(own, advertised.get(0))) {
      arguments.refuse(ADVERTISE, "--initial-cluster has %s for %s".formatted(own, name));
    }
    // Each host may list the members in another order.
    List<EtcdUrl> urls =
        byName.values().stream().sorted(Comparator.comparing(InitialCluster::key)).toList();
    if (urls.stream().map(InitialCluster::key).distinct().count() < urls.size()) {
      arguments.refuse(CLUSTER, "two members have the same URL");
    } else if (urls.stream().anyMatch(url -> url.tls() != own.tls())) {
      arguments.refuse(CLUSTER, "use one scheme for all members");
    }
    arguments.check();
    return new InitialCluster(urls, own, arguments.text("initial-cluster-token"));
  }

  private static Map<String, EtcdUrl> byName(Arguments arguments) {
    Map<String, EtcdUrl> urls = new TreeMap<>();
    for (String member : arguments.list(CLUSTER)) {
      String[] parts = member.split("=", 2);
      EtcdUrl url = parts.length == 2 ? EtcdUrl.parse(parts[1]) : null;
      if (url == null) {
        arguments.refuse(CLUSTER, "use NAME=URL for each member, with " + EtcdUrl.FORM);
      } else if (urls.put(parts[0], url) != null) {
        arguments.refuse(CLUSTER, "a member has one peer URL, and a name of its own");
      }
    }
    return urls;
  }

  private static String key(EtcdUrl url) {
    return url.address().toString().toLowerCase(Locale.ROOT);
  }

  private static boolean isSame(EtcdUrl one, EtcdUrl other) {
    return one.tls() == other.tls() && isSame(one.address(), other.address());
  }

  private static boolean isSame(HostPort one, HostPort other) {
    return one.port() == other.port()
        && (one.host().equalsIgnoreCase(other.host())
            || !Collections.disjoint(addresses(one.host()), addresses(other.host())));
  }

  private static Set<InetAddress> addresses(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host)).collect(Collectors.toSet());
    } catch (UnknownHostException e) {
      return Set.of();
    }
  }

  List<HostPort> others() {
    return urls.stream().filter(url -> !url.equals(own)).map(EtcdUrl::address).toList();
  }

  /** This member's place if the ensemble is new. */
  Place newPlace() {
    TreeMap<Long, EnsembleMember> members = new TreeMap<>();
    for (EtcdUrl url : urls) {
      long id = members.size() + 1L;
      var address = new EnsembleMember.Address(url.host(), url.port(), url.port());
      members.put(id, new EnsembleMember(id, List.of(address), false, null));
    }
    return Place.in(new MembershipText(0, members), urls.indexOf(own) + 1L, token);
  }

  /** Finds this member in a running ensemble. Prefers its spelling to a name's addresses. */
  Optional<Long> idIn(MembershipText config) {
    return config.members().values().stream()
        .filter(member -> isSame(addressOf(member), own.address()))
        .max(Comparator.comparing(member -> addressOf(member).host().equalsIgnoreCase(own.host())))
        .map(EnsembleMember::serverId);
  }

  private static HostPort addressOf(EnsembleMember member) {
    EnsembleMember.Address first = member.addresses().get(0);
    return new HostPort(first.host(), first.quorumPort());
  }
}
