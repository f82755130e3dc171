package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.BlockingClient;
import conclave.client.ConclaveClient;
import java.time.Duration;

/** Stores a setting and reads it. */
public final class Settings {
  public static void main(String[] arguments) {
    try (ConclaveClient client =
        ConclaveClient.builder(arguments[0])
            .sessionTimeout(Duration.ofSeconds(10))
            .connectBlocking()) {
      BlockingClient blocking = client.blocking();
      blocking.ensurePath("/config/url");
      blocking.setData("/config/url", "https://example.org".getBytes(UTF_8));
      System.out.println(new String(blocking.getData("/config/url").data(), UTF_8));
    }
  }
}
