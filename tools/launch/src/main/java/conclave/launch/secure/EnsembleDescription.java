package conclave.launch.secure;

import static conclave.launch.secure.OperatorFolder.usage;

import conclave.launch.LaunchException;
import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the operator's folder knows about the ensemble. The members' folders and the profiles follow
 * from it.
 *
 * @param sites all hosts that have ever had a member's folder
 * @param standings of the sites, by name
 * @param members the ensemble's lines when it last answered, by id
 * @param shared applies to all members
 * @param ports of a member that has no site yet
 */
public record EnsembleDescription(
    List<Site> sites,
    Map<String, Standing> standings,
    List<EnsembleMember> members,
    Site.Extras shared,
    Site.Ports ports) {
  private static final int MAX_ID = 254;

  /** Whether a site is part of the ensemble. */
  public enum Standing {
    /** It has a folder, but the ensemble hasn't listed it yet. */
    JOINING,
    MEMBER,
    REMOVED
  }

  static EnsembleDescription empty(Site.Extras shared, Site.Ports ports) {
    return new EnsembleDescription(List.of(), Map.of(), List.of(), shared, ports);
  }

  public Optional<Site> site(String name) {
    return first(site -> site.name().equals(name));
  }

  private Optional<Site> first(Predicate<Site> condition) {
    return sites.stream().filter(condition).findFirst();
  }

  public List<Site> sites(Standing standing) {
    return sites.stream().filter(site -> has(site.name(), standing)).toList();
  }

  public boolean has(String name, Standing standing) {
    return standings.get(name) == standing;
  }

  /** Returns the present members, also those for which this folder has issued no certificate. */
  public List<Site> present() {
    return members.stream().map(member -> siteOf(member).orElseGet(() -> newSite(member))).toList();
  }

  private Site newSite(EnsembleMember member) {
    return new Site(0, hostOf(member), hostOf(member), ports, false).as(member);
  }

  private static String hostOf(EnsembleMember member) {
    return member.addresses().get(0).host().toLowerCase(Locale.ROOT);
  }

  /** A line that was typed by hand may have another id than its site, or the host's address. */
  private Optional<Site> siteOf(EnsembleMember member) {
    String host = hostOf(member);
    int port = member.addresses().get(0).quorumPort();
    Predicate<Site> hasId = site -> site.id() == member.serverId();
    Predicate<Site> isHost =
        site ->
            site.host().equals(host)
                || isAddress(host) && Arrays.equals(address(host), address(site.host()));
    Predicate<Site> mayBeHost =
        site -> site.names().contains(host) || isAddress(host) != isAddress(site.host());
    return first(hasId.and(isHost))
        .or(() -> first(isHost.and(site -> site.ports().quorum() == port)))
        .or(() -> first(hasId.and(mayBeHost).and(site -> !has(site.name(), Standing.REMOVED))));
  }

  private static boolean isAddress(String host) {
    return address(host) != null;
  }

  /** The ensemble spells out an IPv6 address. */
  private static byte @Nullable [] address(String host) {
    return NetUtil.createByteArrayFromIpAddressString(host);
  }

  /** Returns the connection string of the present members. */
  public String servers() {
    return servers(present());
  }

  public static String servers(List<Site> sites) {
    return sites.stream()
        .map(site -> site.clientAddress().toString())
        .collect(Collectors.joining(","));
  }

  /** Whether this is the client port of a past, present or future member. */
  public boolean isClientPort(HostPort address) {
    return first(site -> site.clientAddress().equals(address)).isPresent();
  }

  /** Returns the lines for a site's {@code zoo.cfg}, without {@code server.} in front. */
  List<String> linesFor(Site own) {
    Map<Long, String> lines = new TreeMap<>();
    for (EnsembleMember member : members) {
      lines.put(
          member.serverId(),
          first(site -> site.member().equals(member))
              .map(Site::line)
              .orElse(member.serverId() + "=" + member.text()));
    }
    if (!has(own.name(), Standing.MEMBER)) {
      lines.put(own.id(), own.line());
    }
    return List.copyOf(lines.values());
  }

  /**
   * Returns the site for a host. A known host keeps its id and its extras.
   *
   * @param wantedId that of another member for the successor of that member
   */
  public Site siteFor(String host, @Nullable Long wantedId) throws LaunchException {
    Optional<Site> member = present().stream().filter(site -> site.name().equals(host)).findFirst();
    if (member.isPresent()) {
      if (wantedId != null && wantedId != member.get().id()) {
        throw usage(
            "%s is server %s. To give it another id, remove it from the ensemble first."
                .formatted(host, member.get().id()));
      }
      return member.get();
    }
    Optional<Site> known = site(host);
    long id =
        wantedId != null
            ? wantedId
            : known
                .filter(site -> has(host, Standing.JOINING) || memberWith(site.id()).isEmpty())
                .map(Site::id)
                .orElseGet(this::nextId);
    if (id < 1 || id > MAX_ID) {
      throw usage("Choose an --id from 1 to " + MAX_ID + ".");
    }
    Optional<Site> predecessor = memberWith(id);
    Site.Extras inherited =
        new Site.Extras(List.of(), predecessor.map(site -> site.extras().dataDir()).orElse(""));
    return new Site(
        id,
        host,
        known.map(Site::host).orElse(host),
        known.map(Site::ports).orElse(ports),
        predecessor.map(Site::isObserver).orElse(false),
        known.map(Site::extras).orElse(inherited));
  }

  public Optional<Site> memberWith(long id) {
    return present().stream().filter(site -> site.id() == id).findFirst();
  }

  private long nextId() {
    return 1
        + Stream.concat(sites.stream(), present().stream()).mapToLong(Site::id).max().orElse(0);
  }

  /** Returns the description with a new or changed site. */
  public EnsembleDescription with(Site site) {
    boolean isMember = present().stream().anyMatch(each -> each.name().equals(site.name()));
    return with(site, isMember ? Standing.MEMBER : Standing.JOINING);
  }

  EnsembleDescription with(Site site, Standing standing) {
    List<Site> all = new ArrayList<>(sites);
    all.removeIf(each -> each.name().equals(site.name()));
    all.add(site);
    all.sort(Comparator.comparing(Site::id).thenComparing(Site::name));
    Map<String, Standing> changed = new HashMap<>(standings);
    changed.put(site.name(), standing);
    return new EnsembleDescription(List.copyOf(all), Map.copyOf(changed), members, shared, ports);
  }

  public EnsembleDescription withShared(Site.Extras extras) {
    return new EnsembleDescription(sites, standings, members, extras, ports);
  }

  /** Returns the description of an ensemble that has exactly these sites as its members. */
  public EnsembleDescription withOnly(List<Site> only) {
    EnsembleDescription all = this;
    for (Site site : sites) {
      all = all.with(site, Standing.REMOVED);
    }
    for (Site site : only) {
      all = all.with(site, Standing.MEMBER);
    }
    return all.withMembers(only.stream().map(Site::member).toList());
  }

  /** Returns the description after the ensemble has listed these members. */
  public EnsembleDescription withMembers(Collection<EnsembleMember> actual) {
    List<EnsembleMember> sorted =
        actual.stream().sorted(Comparator.comparing(EnsembleMember::serverId)).toList();
    EnsembleDescription next = new EnsembleDescription(sites, standings, sorted, shared, ports);
    for (Site site : sites(Standing.MEMBER)) {
      next = next.with(site, Standing.REMOVED);
    }
    for (EnsembleMember member : sorted) {
      Optional<Site> site = siteOf(member);
      if (site.isPresent()) {
        next = next.with(site.get().as(member), Standing.MEMBER);
      }
    }
    return next;
  }
}
