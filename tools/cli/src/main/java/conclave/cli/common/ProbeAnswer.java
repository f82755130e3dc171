package conclave.cli.common;

import conclave.admin.target.HttpEndpoint;
import java.io.IOException;
import java.net.URI;
import java.util.Map;

/**
 * An AdminServer's answer to {@code /live} or {@code /ready}.
 *
 * @param fields empty unless the body is a JSON object
 */
public record ProbeAnswer(int status, Map<?, ?> fields) {
  /** Requests the page, without a proxy. */
  public static ProbeAnswer from(URI page, int timeoutMs) throws IOException {
    try (HttpEndpoint.Response response = new HttpEndpoint(page, null).get("", timeoutMs)) {
      return new ProbeAnswer(response.status(), response.json());
    }
  }
}
