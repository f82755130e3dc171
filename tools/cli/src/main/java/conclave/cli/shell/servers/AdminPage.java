package conclave.cli.shell.servers;

import conclave.admin.connection.HttpEndpoint;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Answers of AdminServers. */
final class AdminPage {
  static final int TIMEOUT_MS = 2_000;

  private AdminPage() {}

  /** Returns the answer to {@code /commands/NAME}. */
  static Map<?, ?> get(HttpEndpoint commands, String name) throws IOException {
    try (HttpEndpoint.Response response = commands.get("/" + name, TIMEOUT_MS)) {
      Map<?, ?> answer = response.json();
      if (response.status() != 200 || answer.isEmpty()) {
        throw new IOException("its AdminServer does not answer " + name);
      }
      return answer;
    }
  }

  /** Returns a number of an answer; 0 for anything else. */
  static double number(@Nullable Object value) {
    try {
      return value == null ? 0 : Double.parseDouble(value.toString());
    } catch (NumberFormatException e) {
      return 0;
    }
  }
}
