package conclave.admin;

import conclave.admin.member.QueriedServer;
import conclave.protocol.status.Problem.Code;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The part of {@code status} on ensemble ids, and on servers that refuse each other. */
record IdentityReport(List<QueriedServer> servers, @Nullable QueriedServer leader) {

  /** The id of the servers that serve clients, or else the only one; null if that is unknown. */
  @Nullable String ensembleId() {
    if (leader != null && leader.state().ensembleId() != null) {
      return leader.state().ensembleId();
    }
    Map<String, List<String>> ids =
        addressesById(
            leader == null ? servers : servers.stream().filter(QueriedServer::isServing).toList());
    return ids.size() == 1 ? ids.keySet().iterator().next() : null;
  }

  private static Map<String, List<String>> addressesById(List<QueriedServer> some) {
    Map<String, List<String>> byId = new LinkedHashMap<>();
    for (QueriedServer server : some) {
      String id = server.state().ensembleId();
      if (id != null) {
        byId.computeIfAbsent(id, any -> new ArrayList<>()).add(server.address());
      }
    }
    return byId;
  }

  /** Returns whole lines; none for servers without an id. */
  String text() {
    return ids() + conflicts();
  }

  private String ids() {
    Map<String, List<String>> byId = addressesById(servers);
    if (byId.size() <= 1) {
      return byId.keySet().stream().map(id -> "Ensemble id " + id + ".\n").findFirst().orElse("");
    }
    return byId.entrySet().stream()
        .map(entry -> entry.getKey() + " (" + String.join(", ", entry.getValue()) + ")")
        .collect(Collectors.joining(", ", "The servers have different ensemble ids: ", ".\n"));
  }

  private String conflicts() {
    List<String> lines = new ArrayList<>();
    for (QueriedServer server : servers) {
      server
          .state()
          .texts(Code.CONFLICT)
          .forEach(each -> lines.add(server.address() + ": " + each));
    }
    if (lines.isEmpty()) {
      return "";
    }
    servers.stream()
        .flatMap(server -> server.state().texts(Code.CONFLICT_ADVICE).stream())
        .distinct()
        .forEach(lines::add);
    return lines.stream().collect(Collectors.joining("\n", "", "\n\n"));
  }
}
