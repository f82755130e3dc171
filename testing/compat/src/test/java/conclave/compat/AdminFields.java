package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import conclave.harness.Http;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Compares the fields of every AdminServer command and their JSON types with those of ZooKeeper
 * 3.9.6. Each line of {@code admin-fields-3.9.txt} consists of the roles that have the field (S
 * standalone, L leader, F follower, O observer), the command, the path and the type. {@code #}
 * stands for ids and paths in field names.
 *
 * <p>Ignores {@code system_properties}, which belong to the JVM, and the metrics of {@code monitor}
 * for each namespace and learner or for limits and checks that ZooKeeper lacks.
 */
final class AdminFields {

  private static final ObjectMapper JSON = new ObjectMapper();

  private AdminFields() {}

  /**
   * @param role the letter of the server's role
   */
  static void check(String role, int port) throws IOException, InterruptedException {
    for (Map.Entry<String, Map<String, String>> command : expected(role).entrySet()) {
      Map<String, String> actual = new TreeMap<>();
      collect(ask(port, command.getKey()), "", actual);
      actual.keySet().removeIf(AdminFields::isLeftOut);
      Map<String, String> expected = command.getValue();
      expected.keySet().removeIf(path -> isOfEmptyCollection(path, actual));
      expected.replaceAll((path, type) -> either(type, actual.get(path)));
      assertThat(actual)
          .as("%s of role %s", command.getKey(), role)
          .containsExactlyInAnyOrderEntriesOf(expected);
    }
  }

  private static JsonNode ask(int port, String command) throws IOException, InterruptedException {
    HttpResponse<String> answer = Http.at(port).get("/commands/" + command + "?traceMask=306");
    assertThat(answer.statusCode()).as(command).isEqualTo(200);
    return JSON.readTree(answer.body());
  }

  private static Map<String, Map<String, String>> expected(String role) throws IOException {
    Map<String, Map<String, String>> commands = new LinkedHashMap<>();
    try (InputStream in =
        Objects.requireNonNull(AdminFields.class.getResourceAsStream("/admin-fields-3.9.txt"))) {
      for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
        String[] parts = line.split(" ", -1);
        if (parts[0].contains(role) && parts.length == 4) {
          commands.computeIfAbsent(parts[1], none -> new TreeMap<>()).put(parts[2], parts[3]);
        }
      }
    }
    return commands;
  }

  private static void collect(JsonNode node, String path, Map<String, String> into) {
    if (!path.isEmpty()) {
      into.put(path, type(node));
    }
    if (node.isArray()) {
      node.forEach(item -> collect(item, path + "[]", into));
    }
    node.fieldNames()
        .forEachRemaining(field -> {
          String name = field.matches("-?\\d+|/.*") ? "#" : field;
          collect(node.get(field), path.isEmpty() ? name : path + "." + name, into);
        });
  }

  private static String type(JsonNode node) {
    return node.isIntegralNumber() ? "integer" : node.getNodeType().name().toLowerCase(Locale.ROOT);
  }

  /** If ZooKeeper has alternative types, the one that was found. */
  private static String either(String types, String found) {
    return found != null && ("|" + types + "|").contains("|" + found + "|") ? found : types;
  }

  private static boolean isLeftOut(String path) {
    return path.matches(
        ".*(_per_namespace|_learner_handler_.*|_\\d+_ack_latency)"
            + "|(max_)?(unread|request|tree|memory)_bytes|ensemble_conflicts"
            + "|unsynced_write_age_ms|dropped_log_lines|audit_queue_full|cut_off|leader_timeout_ms"
            + "|high_sequence_counter|tenant_count"
            + "|silent_voters|attached_backups|(slow|failed)_requests|recent_p99_.*|.*_etcd_latency"
            + "|purge_interval_hours|disk_full_in_seconds"
            + "|(data|log)_dir_(free|total)_bytes|applied_(epoch|counter)|.*certificate_expiry_.*");
  }

  /** Without items, their fields aren't visible. */
  private static boolean isOfEmptyCollection(String path, Map<String, String> actual) {
    int end = Math.max(path.lastIndexOf("[]") + 2, path.lastIndexOf('#') + 1);
    return end > 1 && !actual.containsKey(path.substring(0, end));
  }
}
