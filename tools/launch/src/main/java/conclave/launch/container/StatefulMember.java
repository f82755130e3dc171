package conclave.launch.container;

import conclave.launch.LaunchException;
import conclave.server.MemberReset;
import conclave.server.config.ConfigException;
import conclave.server.config.Environment;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pod of the chart's StatefulSet. Only the first pod founds an ensemble, and only if no other pod
 * has data. All others start without a vote. See docs/decisions/containers.md.
 *
 * @param set the StatefulSet's name
 * @param id the pod's ordinal plus one
 * @param domain that of the headless service
 */
record StatefulMember(String set, int id, String domain, int replicas) {
  private static final Logger LOG = LoggerFactory.getLogger(StatefulMember.class);
  private static final Pattern POD = Pattern.compile("([^.]+)-(\\d{1,2})(\\..*)?");

  /** Returns null outside a StatefulSet. */
  static @Nullable StatefulMember of(Variables variables) throws LaunchException {
    if (!variables.hasAny("CONCLAVE_REPLICAS", "CONCLAVE_DOMAIN")) {
      return null;
    }
    Matcher pod = POD.matcher(variables.get("HOSTNAME", ""));
    String replicas = variables.get("CONCLAVE_REPLICAS", "");
    String domain = variables.get("CONCLAVE_DOMAIN", "");
    if (!pod.matches() || !replicas.matches("[1-9]\\d?") || domain.isEmpty()) {
      throw Variables.invalid(
          "A pod of a StatefulSet needs a host name such as zk-0, CONCLAVE_REPLICAS from 1 to 99, and CONCLAVE_DOMAIN.");
    }
    return new StatefulMember(
        pod.group(1), Integer.parseInt(pod.group(2)) + 1, domain, Integer.parseInt(replicas));
  }

  private String host(int server) {
    return set + "-" + (server - 1) + "." + domain;
  }

  private String line(int server) {
    return host(server) + ":2888:3888";
  }

  private List<Integer> others() {
    return IntStream.rangeClosed(1, replicas).filter(other -> other != id).boxed().toList();
  }

  /** Writes {@code zoo.cfg}, and returns its path. The first pod may wait for the others. */
  Path configure(ConfigFolder folder, Map<String, String> common, Environment environment)
      throws LaunchException, ConfigException, IOException, InterruptedException {
    Map<String, String> settings = new LinkedHashMap<>(common);
    settings.put("reconfigEnabled", "true");
    settings.put("standaloneEnabled", "false");
    // A member whose volume was lost has no vote until a leader has resynchronised it.
    settings.put("db.autocreate", "false");
    settings.put("server." + id, line(id));
    Path stored = folder.dynamicFile();
    Path proposed = folder.file("zoo.cfg.dynamic.next");
    if (stored != null && (isIn(stored) || Files.exists(proposed) && isIn(proposed))) {
      return folder.writeSettings(settings, true);
    }
    ServerConfig alone = ZooCfg.withoutFile(settings, Map.of(), environment);
    Path initialize =
        Files.createDirectories(alone.directories().dataLogDir()).resolve("initialize");
    Files.deleteIfExists(initialize);
    if (stored != null) {
      forgetMembership(alone);
      Files.deleteIfExists(proposed);
    } else if (id == 1
        && OtherPods.awaitWhetherAllAreEmpty(
            others().stream().map(this::host).toList(), alone.adminServer())) {
      LOG.info("No other pod has data: this server founds the ensemble.");
      Files.createFile(initialize);
      return folder.writeSettings(settings, false);
    }
    // These lines only say where to ask. The first member that answers supplies the true ones.
    others().forEach(other -> settings.put("server." + other, line(other)));
    settings.put("server." + id, line(id) + ":observer");
    return folder.writeSettings(settings, false);
  }

  private boolean isIn(Path members) throws IOException {
    return ConfigFolder.read(members).containsKey("server." + id);
  }

  /** With their data, removed members could elect a leader by an outdated configuration. */
  private void forgetMembership(ServerConfig config) throws LaunchException {
    if (others().isEmpty()) {
      throw Variables.invalid(
          "This server was removed from its ensemble, and no other pod exists. Raise replicaCount to include the present members.");
    }
    LOG.warn(
        "This volume belongs to no member. The server joins as a new one; you can delete its previous files in {}.",
        MemberReset.run(config, false));
  }
}
