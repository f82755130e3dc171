package conclave.launch.container;

import conclave.launch.LaunchException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A pod of the chart's StatefulSet, with the release's values at the time of its start.
 *
 * @param set the StatefulSet's name
 * @param id the pod's ordinal plus one
 * @param domain that of the headless service
 * @param revision Helm's; with {@code helm template}, it never changes
 */
record Pod(
    String set, int id, String domain, int replicas, long revision, @Nullable Recovery recovery) {
  /** The chart's limit. Higher ids belong to servers that an operator has added. */
  static final int MAX_PODS = 9;

  private static final Pattern HOST = Pattern.compile("([^.]+)-(\\d{1,2})(\\..*)?");
  private static final Pattern RECOVERY = Pattern.compile("(.+)-(\\d{1,2}):([0-9a-f]{16})");

  /**
   * The value {@code recover}.
   *
   * @param survivor the id of the server whose data counts
   * @param ensembleId of the ensemble that is given up
   */
  record Recovery(int survivor, String ensembleId) {}

  /** Returns null outside a StatefulSet. */
  static @Nullable Pod of(Variables variables) throws LaunchException {
    if (!variables.hasAny("CONCLAVE_REPLICAS", "CONCLAVE_DOMAIN")) {
      return null;
    }
    Matcher host = HOST.matcher(variables.get("HOSTNAME", ""));
    String replicas = variables.get("CONCLAVE_REPLICAS", "");
    String domain = variables.get("CONCLAVE_DOMAIN", "");
    if (!host.matches() || !replicas.matches("[1-9]\\d?") || domain.isEmpty()) {
      throw Variables.invalid(
          "A pod of a StatefulSet needs a host name such as zk-0, CONCLAVE_REPLICAS from 1 to 99, and CONCLAVE_DOMAIN.");
    }
    String revision = variables.get("CONCLAVE_REVISION", "0");
    if (!revision.matches("\\d{1,9}")) {
      throw Variables.invalid("CONCLAVE_REVISION=" + revision + " is not allowed: use a number.");
    }
    return new Pod(
        host.group(1),
        Integer.parseInt(host.group(2)) + 1,
        domain,
        Integer.parseInt(replicas),
        Long.parseLong(revision),
        recovery(variables.get("CONCLAVE_RECOVER", ""), host.group(1)));
  }

  /** A value that names another StatefulSet's pod has no effect. */
  private static @Nullable Recovery recovery(String value, String set) throws LaunchException {
    Matcher parts = RECOVERY.matcher(value);
    if (parts.matches()) {
      return parts.group(1).equals(set)
          ? new Recovery(Integer.parseInt(parts.group(2)) + 1, parts.group(3))
          : null;
    }
    if (value.isEmpty()) {
      return null;
    }
    throw Variables.invalid(
        "CONCLAVE_RECOVER=%s is not allowed: use POD:ENSEMBLE-ID, such as %s-1:5d1c0f7a93b2e847."
            .formatted(value, set));
  }

  String name(int server) {
    return set + "-" + (server - 1);
  }

  String host(int server) {
    return name(server) + "." + domain;
  }

  String line(int server) {
    return host(server) + ":2888:3888";
  }

  List<Integer> others() {
    return IntStream.rangeClosed(1, replicas).filter(other -> other != id).boxed().toList();
  }

  /** Returns the pods that a waiting pod asks. The release may have grown since its start. */
  List<Integer> possibleOthers() {
    return IntStream.rangeClosed(1, Math.max(replicas, MAX_PODS))
        .filter(other -> other != id)
        .boxed()
        .toList();
  }

  /** Returns the command that sets the value {@code recover}. */
  String recoveryCommand(String survivor, String ensembleId) {
    String[] labels = domain.split("\\.", -1);
    return "`helm upgrade RELEASE CHART%s --reuse-values --no-hooks --set recover=%s:%s`"
        .formatted(labels.length > 1 ? " -n " + labels[1] : "", survivor, ensembleId);
  }

  /** Whether the value {@code recover} gives up this ensemble. */
  boolean givesUp(String ensembleId) {
    return recovery != null && recovery.ensembleId().equals(ensembleId);
  }
}
