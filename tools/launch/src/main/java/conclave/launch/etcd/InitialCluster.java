package conclave.launch.etcd;

import conclave.launch.LaunchException;
import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import conclave.protocol.MembershipText;
import conclave.protocol.PeerScheme;
import conclave.server.config.EtcdUrl;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members that the flags name.
 *
 * @param members the URLs of each member, in the order of their ids in a new ensemble
 */
record InitialCluster(List<List<EtcdUrl>> members, List<EtcdUrl> own, String token) {
  private static final String CLUSTER = "initial-cluster";
  private static final String ADVERTISE = "initial-advertise-peer-urls";

  /** Also compares this member's URL with the ports that it listens on. */
  static InitialCluster forStart(Arguments arguments) throws LaunchException {
    InitialCluster cluster = read(arguments);
    if (!arguments.isGiven(ADVERTISE) && cluster.own().size() > 1) {
      // Two hosts with one name would otherwise both start as this member.
      arguments.refuse(
          CLUSTER,
          "give each member a name of its own, or list this member's URLs in --" + ADVERTISE);
      arguments.check();
    }
    List<EtcdUrl> ports = arguments.urls("listen-peer-urls");
    for (EtcdUrl url : cluster.own()) {
      if (ports.stream().noneMatch(port -> port.tls() == url.tls())) {
        arguments.refuse("listen-peer-urls", "use the scheme of this member's URL " + url);
      }
    }
    return cluster;
  }

  /** Each host may list the members, and their URLs, in another order. */
  private static InitialCluster of(
      Collection<List<EtcdUrl>> members, List<EtcdUrl> own, String token) {
    return new InitialCluster(
        members.stream()
            .map(InitialCluster::sorted)
            .sorted(Comparator.comparing(urls -> key(urls.get(0))))
            .toList(),
        sorted(own),
        token);
  }

  private static List<EtcdUrl> sorted(List<EtcdUrl> urls) {
    return urls.stream()
        .sorted(Comparator.comparing(EtcdUrl::host).thenComparing(EtcdUrl::port))
        .toList();
  }

  static InitialCluster read(Arguments arguments) throws LaunchException {
    List<EtcdUrl> advertised = arguments.urls(ADVERTISE);
    arguments.check();
    String name = arguments.text("name");
    Map<String, List<EtcdUrl>> byName =
        arguments.isGiven(CLUSTER) ? byName(arguments) : Map.of(name, advertised);
    List<EtcdUrl> own = byName.getOrDefault(name, advertised);
    if (!byName.containsKey(name)) {
      arguments.refuse(CLUSTER, "it has no member with the --name " + name);
    } else if (arguments.isGiven(ADVERTISE)
        && !(covers(own, advertised) && covers(advertised, own))) {
      arguments.refuse(
          ADVERTISE, "--initial-cluster has %s for %s".formatted(EtcdUrl.joined(own), name));
    }
    List<String> keys =
        byName.values().stream().flatMap(List::stream).map(InitialCluster::key).toList();
    if (Set.copyOf(keys).size() < keys.size()) {
      arguments.refuse(
          arguments.isGiven(CLUSTER) ? CLUSTER : ADVERTISE,
          "two members have the same URL, or one has a port twice");
    }
    arguments.check();
    return of(byName.values(), own, arguments.text("initial-cluster-token"));
  }

  private static Map<String, List<EtcdUrl>> byName(Arguments arguments) {
    Map<String, List<EtcdUrl>> urls = new TreeMap<>();
    for (String member : arguments.list(CLUSTER)) {
      String[] parts = member.split("=", 2);
      EtcdUrl url = parts.length == 2 ? EtcdUrl.parse(parts[1]) : null;
      if (url == null) {
        arguments.refuse(CLUSTER, "use NAME=URL for each member, with " + EtcdUrl.FORM);
      } else {
        urls.computeIfAbsent(parts[0], name -> new ArrayList<>()).add(url);
      }
    }
    return urls;
  }

  private static boolean covers(List<EtcdUrl> some, List<EtcdUrl> others) {
    return others.stream().allMatch(other -> some.stream().anyMatch(url -> isSame(url, other)));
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

  List<EtcdUrl> others() {
    return members.stream().filter(urls -> !urls.equals(own)).flatMap(List::stream).toList();
  }

  /** This member's place if the ensemble is new. */
  Place newPlace() {
    TreeMap<Long, EnsembleMember> lines = new TreeMap<>();
    for (List<EtcdUrl> urls : members) {
      long id = lines.size() + 1L;
      lines.put(
          id,
          new EnsembleMember(id, urls.stream().map(InitialCluster::address).toList(), false, null));
    }
    MembershipText config = new MembershipText(0, lines);
    return Place.in(
        config.schemes().size() > 1 ? config : config.withoutSchemes(),
        members.indexOf(own) + 1L,
        token);
  }

  private static EnsembleMember.Address address(EtcdUrl url) {
    return new EnsembleMember.Address(url.host(), url.port(), url.port(), PeerScheme.of(url.tls()));
  }

  /** Finds this member in a running ensemble. Prefers its spelling to a name's addresses. */
  Optional<Long> idIn(MembershipText config) {
    return idIn(config, (one, other) -> one.toString().equalsIgnoreCase(other.toString()))
        .or(() -> idIn(config, InitialCluster::isSame));
  }

  private Optional<Long> idIn(MembershipText config, BiPredicate<HostPort, HostPort> isSame) {
    for (EnsembleMember member : config.members().values()) {
      for (EnsembleMember.Address at : member.addresses()) {
        HostPort listed = new HostPort(at.host(), at.quorumPort());
        if (own.stream().anyMatch(url -> isSame.test(listed, url.address()))) {
          return Optional.of(member.serverId());
        }
      }
    }
    return Optional.empty();
  }
}
