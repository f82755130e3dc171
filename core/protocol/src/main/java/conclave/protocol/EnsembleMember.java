package conclave.protocol;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A server of an ensemble, as a {@code server.N} line describes it.
 *
 * @param addresses more than one only if {@code multiAddress.enabled} is set, or with one peer port
 * @param client the client port's address; null if the configuration doesn't contain it
 */
public record EnsembleMember(
    long serverId, List<Address> addresses, boolean observer, @Nullable HostPort client) {

  public EnsembleMember {
    addresses = List.copyOf(addresses);
  }

  /** The addresses of a server's quorum port and election port. */
  public record Address(String host, int quorumPort, int electionPort, PeerScheme scheme) {
    /** An address without a scheme. */
    public Address(String host, int quorumPort, int electionPort) {
      this(host, quorumPort, electionPort, PeerScheme.UNSTATED);
    }
  }

  /** A copy whose addresses state no scheme. */
  public EnsembleMember withoutSchemes() {
    return withSchemes(scheme -> PeerScheme.UNSTATED);
  }

  EnsembleMember withSchemes(UnaryOperator<PeerScheme> change) {
    List<Address> changed =
        addresses.stream()
            .map(
                at -> new Address(at.host, at.quorumPort, at.electionPort, change.apply(at.scheme)))
            .toList();
    return new EnsembleMember(serverId, changed, observer, client);
  }

  /** Whether the quorum port is also the election port. */
  public boolean hasOnePeerPort() {
    return addresses.stream().allMatch(at -> at.quorumPort == at.electionPort);
  }

  /**
   * The value of the {@code server.N} line as ZooKeeper prints it: addresses sorted by host, the
   * role always given.
   */
  public String text() {
    List<Address> sorted = new ArrayList<>(addresses);
    sorted.sort(Comparator.comparing(Address::host));
    String text =
        sorted.stream()
            .map(at ->
                at.scheme.prefix()
                    + AddressText.printed(at.host)
                    + ":"
                    + at.quorumPort
                    + ":"
                    + at.electionPort)
            .collect(Collectors.joining("|"));
    text += observer ? ":observer" : ":participant";
    return client == null
        ? text
        : text + ";" + AddressText.printed(client.host()) + ":" + client.port();
  }

  /** Reads {@code [scheme]host:quorumPort:electionPort[:role][|…][;[address:]clientPort]}. */
  static EnsembleMember parse(long serverId, String text) {
    String[] halves = text.split(";", -1);
    if (halves.length > 2) {
      throw new MalformedRecordException("server." + serverId + "=" + text);
    }
    List<Address> addresses = new ArrayList<>();
    Boolean observer = null;
    for (String address : halves[0].split("\\|", -1)) {
      PeerScheme scheme = PeerScheme.in(address);
      String[] parts = AddressText.split(address.substring(scheme.prefix().length()));
      if (parts.length < 3 || parts.length > 4 || parts[0].isEmpty()) {
        throw new MalformedRecordException("server." + serverId + "=" + text);
      }
      addresses.add(
          new Address(parts[0], AddressText.port(parts[1]), AddressText.port(parts[2]), scheme));
      if (parts.length == 4) {
        boolean saysObserver = isObserver(parts[3]);
        if (observer != null && observer != saysObserver) {
          throw new MalformedRecordException("two roles in server." + serverId + "=" + text);
        }
        observer = saysObserver;
      }
    }
    HostPort client = halves.length == 2 ? client(halves[1]) : null;
    return new EnsembleMember(serverId, addresses, observer != null && observer, client);
  }

  /** A missing host becomes 0.0.0.0, as in ZooKeeper. */
  private static HostPort client(String text) {
    return text.indexOf(':') < 0
        ? new HostPort("0.0.0.0", AddressText.port(text))
        : HostPort.parse(text);
  }

  private static boolean isObserver(String role) {
    return switch (role.trim().toLowerCase(Locale.ROOT)) {
      case "observer" -> true;
      case "participant" -> false;
      default -> throw new MalformedRecordException("role=" + role);
    };
  }
}
