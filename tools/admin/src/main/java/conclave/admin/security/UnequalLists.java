package conclave.admin.security;

import conclave.admin.member.QueriedServer;
import conclave.report.PortFinding;
import conclave.report.PortFinding.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the members that admit certificates which the lists of other members keep out. */
final class UnequalLists {
  private static final String SAME_LIST =
      "give all members the same list, and restart them one at a time. See docs/operate/tls.md#your-companys-ca";

  private UnequalLists() {}

  /**
   * @param reported a member reports each list as a finding, in the form of its line in zoo.cfg
   */
  static List<SecurityFinding> check(List<QueriedServer> servers, List<SecurityFinding> reported) {
    return Stream.of("ssl.quorum.allowedNames", "ssl.allowedNames")
        .flatMap(setting -> check(servers, reported, setting).stream())
        .toList();
  }

  private static List<SecurityFinding> check(
      List<QueriedServer> servers, List<SecurityFinding> reported, String setting) {
    Map<String, List<String>> lists = new LinkedHashMap<>();
    for (SecurityFinding each : reported) {
      PortFinding.listIn(each.text(), setting).ifPresent(list -> lists.put(each.server(), list));
    }
    List<SecurityFinding> findings = new ArrayList<>();
    for (QueriedServer server : lists.isEmpty() ? List.<QueriedServer>of() : servers) {
      String address = server.address();
      List<String> own = lists.get(address);
      if (own != null) {
        own.stream()
            .filter(name -> !lists.values().stream().allMatch(list -> list.contains(name)))
            .forEach(name ->
                findings.add(
                    SecurityFinding.general(
                        Level.WARNING,
                        address,
                        "only some members have " + name + " in " + setting,
                        SAME_LIST)));
      } else if (server.isServing() && !server.isConclave()) {
        findings.add(
            admitsAll(address, "runs ZooKeeper, which lacks " + setting, "replace it by Conclave"));
      } else if (reported.stream()
          .anyMatch(each -> each.server().equals(address) && !each.port().isEmpty())) {
        findings.add(admitsAll(address, "doesn't enforce " + setting, SAME_LIST));
      }
    }
    return findings;
  }

  private static SecurityFinding admitsAll(String server, String reason, String cure) {
    return SecurityFinding.general(
        Level.EXPOSED, server, "a member " + reason + ", so it admits unlisted certificates", cure);
  }
}
