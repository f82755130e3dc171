package conclave.launch.container;

import conclave.admin.MemberStatus;
import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Queries;
import conclave.admin.connection.Target;
import conclave.server.config.Environment;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Finds out why pods have started no server. Such a pod answers only its probes. */
public final class WaitingPods {
  private WaitingPods() {}

  /**
   * Returns a line for each listed pod of this process's release that waits; none outside a pod.
   * Blocks.
   */
  public static List<String> among(
      List<MemberStatus> servers, Environment environment, int timeoutMs) {
    String domain = environment.variables().get("CONCLAVE_DOMAIN");
    String port = Objects.requireNonNullElse(environment.setting("admin.serverPort"), "8080");
    List<String> hosts =
        servers.stream()
            .filter(server -> domain != null && server.problem() != null)
            .map(server -> server.address().replaceFirst(":\\d+$", ""))
            .filter(host -> host.endsWith("." + domain))
            .toList();
    return Queries.askAll(hosts, host -> reason(host, port, timeoutMs)).stream()
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<String> reason(String host, String port, int timeoutMs) {
    HttpEndpoint admin = Target.of(host).endpoint(URI.create("http://" + host + ":" + port));
    try (HttpEndpoint.Response ready = admin.get("/ready", timeoutMs)) {
      Map<?, ?> answer = ready.json();
      return answer.get("details") instanceof Map<?, ?> details
              && "starting".equals(details.get("role"))
              && answer.get("reasons") instanceof List<?> reasons
              && !reasons.isEmpty()
          ? Optional.of(host.replaceFirst("\\..*", "") + " waits: " + reasons.get(0))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
