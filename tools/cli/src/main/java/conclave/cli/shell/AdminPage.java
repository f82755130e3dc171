package conclave.cli.shell;

import conclave.recipes.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Answers of AdminServers. */
final class AdminPage {
  private static final int TIMEOUT_MS = 2_000;

  private AdminPage() {}

  /** Returns the answer to {@code /commands/NAME}. */
  static Map<?, ?> get(String host, int port, String name) throws IOException {
    URI uri = URI.create("http://" + host + ":" + port + "/commands/" + name);
    HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection();
    http.setConnectTimeout(TIMEOUT_MS);
    http.setReadTimeout(TIMEOUT_MS);
    String text;
    try (InputStream in = http.getInputStream()) {
      text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } finally {
      http.disconnect();
    }
    try {
      if (Json.parse(text) instanceof Map<?, ?> answer) {
        return answer;
      }
    } catch (IllegalArgumentException e) {
      throw new IOException("its AdminServer returned no JSON", e);
    }
    throw new IOException("its AdminServer does not answer " + name);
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
