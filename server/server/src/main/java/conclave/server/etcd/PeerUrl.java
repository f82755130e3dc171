package conclave.server.etcd;

import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import conclave.protocol.PeerScheme;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A peer URL in a member command of etcd. Numbers that its query doesn't have are 0. */
record PeerUrl(
    PeerScheme scheme, String host, int quorumPort, int electionPort, int clientPort, int id) {
  private static final Pattern PARAMETER =
      Pattern.compile("(electionPort|clientPort|id)=([1-9]\\d{0,4})");
  private static final int MAX_PORT = 65_535;

  /** Returns an empty list if any URL is invalid. */
  static List<PeerUrl> parseAll(List<String> texts) {
    List<PeerUrl> urls = new ArrayList<>();
    try {
      for (String text : texts) {
        urls.add(parse(text));
      }
      return urls;
    } catch (URISyntaxException invalid) {
      return List.of();
    }
  }

  private static PeerUrl parse(String text) throws URISyntaxException {
    URI uri = new URI(text.strip());
    boolean isHttp = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
    HostPort address = HostPort.ofAuthority(uri.getRawAuthority(), 0);
    if (!isHttp || address == null || address.port() == 0 || !uri.getPath().isEmpty()) {
      throw new URISyntaxException(text, "not http://HOST:PORT");
    }
    Map<String, Integer> query = new HashMap<>();
    for (String part : uri.getQuery() == null ? new String[0] : uri.getQuery().split("&", -1)) {
      Matcher parameter = PARAMETER.matcher(part);
      if (!parameter.matches() || Integer.parseInt(parameter.group(2)) > MAX_PORT) {
        throw new URISyntaxException(text, "invalid parameter");
      }
      query.put(parameter.group(1), Integer.valueOf(parameter.group(2)));
    }
    return new PeerUrl(
        PeerScheme.in(text.strip()),
        address.host(),
        address.port(),
        query.getOrDefault("electionPort", 0),
        query.getOrDefault("clientPort", 0),
        query.getOrDefault("id", 0));
  }

  EnsembleMember.Address address(int defaultElectionPort) {
    return new EnsembleMember.Address(
        host, quorumPort, electionPort > 0 ? electionPort : defaultElectionPort);
  }
}
