package conclave.launch.container;

import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Target;
import conclave.server.config.ServerConfig;
import conclave.server.http.WaitingProbes;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the other pods of a StatefulSet whether an ensemble exists. */
final class OtherPods {
  private static final Logger LOG = LoggerFactory.getLogger(OtherPods.class);
  private static final int TIMEOUT_MS = 4_000;
  private static final long PAUSE_MS = 250;
  private static final int ATTEMPTS_PER_LINE = 120;
  private static final String REASON =
      "this server has no members yet, and waits for all other pods to report whether they have data";

  private OtherPods() {}

  /** Blocks until one pod has data, or all have none. A silent pod may have data. */
  static boolean awaitWhetherAllAreEmpty(List<String> hosts, ServerConfig.AdminServer admin)
      throws IOException, InterruptedException {
    WaitingProbes probes = new WaitingProbes(admin, REASON);
    try (probes) {
      for (long attempt = 0; ; attempt++) {
        List<String> silent = new ArrayList<>();
        for (String host : hosts) {
          Optional<Boolean> hasData = hasData(host, admin.port());
          if (hasData.isEmpty()) {
            silent.add(host);
          } else if (hasData.get()) {
            return false;
          }
        }
        if (silent.isEmpty()) {
          return true;
        }
        if (attempt % ATTEMPTS_PER_LINE == 0) {
          LOG.info("Not started: {}. No answer from {}, port {}.", REASON, silent, admin.port());
        }
        Thread.sleep(PAUSE_MS);
      }
    }
  }

  private static Optional<Boolean> hasData(String host, int port) {
    HttpEndpoint pod = Target.of(host).endpoint(URI.create("http://" + host + ":" + port));
    try (HttpEndpoint.Response live = pod.get("/live", TIMEOUT_MS)) {
      return live.json().get("details") instanceof Map<?, ?> details
              && details.get("hasData") instanceof Boolean hasData
          ? Optional.of(hasData)
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
