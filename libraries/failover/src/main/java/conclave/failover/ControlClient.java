package conclave.failover;

import conclave.http.WorkerPool;
import conclave.protocol.HostPort;
import conclave.protocol.security.HostNames;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Sends requests to the {@link ControlServer}s of controllers. */
final class ControlClient implements Controllers {
  /** The time limit for status requests, which controllers answer immediately. */
  private static final long STATUS_MS = 2_000;

  private final HttpClient http;
  private final String secret;

  ControlClient(HttpClient http, String secret) {
    this.http = http;
    this.secret = secret;
  }

  static HttpClient newHttpClient() {
    // With its default executor, the client stops for good if a thread fails to start.
    return HttpClient.newBuilder()
        .executor(
            new WorkerPool(
                Short.MAX_VALUE, 0, new DefaultThreadFactory("conclave-failover-request", true)))
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(Duration.ofSeconds(10))
        .followRedirects(HttpClient.Redirect.NEVER)
        .build();
  }

  /**
   * The response to a request.
   *
   * @param pending whether the controller has accepted the request but not completed it in time
   */
  record Answer(boolean granted, boolean pending, String text) {
    Answer(boolean granted, String text) {
      this(granted, false, text);
    }
  }

  @Override
  public NodeStatus status(String controller) throws ControlException, InterruptedException {
    Supplier<HttpRequest> request =
        () -> HttpRequest.newBuilder(uri(controller, "/status")).GET().build();
    Answer answer = send(controller, request, STATUS_MS);
    if (!answer.granted()) {
      throw new ControlException(
          "The controller at " + controller + " refused the request: " + answer.text());
    }
    try {
      return NodeStatus.parse(answer.text());
    } catch (IllegalArgumentException e) {
      throw new ControlException(
          "The server at " + controller + " is not a failover controller.", e);
    }
  }

  @Override
  public Answer yield(String controller, String failover, long forMs, long withinMs)
      throws ControlException, InterruptedException {
    return send(
        controller,
        () -> yieldRequest(controller, failover, forMs, withinMs),
        withinMs + STATUS_MS);
  }

  private HttpRequest yieldRequest(String controller, String failover, long forMs, long withinMs) {
    return post(controller, "/yield?ms=" + forMs + "&failover=" + failover + "&within=" + withinMs);
  }

  @Override
  public Answer take(String controller, long forMs, long withinMs)
      throws ControlException, InterruptedException {
    return send(
        controller, () -> post(controller, "/take?ms=" + forMs + "&within=" + withinMs), withinMs);
  }

  @Override
  public void release(List<String> controllers, String failover) throws InterruptedException {
    List<CompletableFuture<?>> sent = new ArrayList<>();
    for (String controller : controllers) {
      sent.add(start(() -> yieldRequest(controller, failover, 0, STATUS_MS)));
    }
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STATUS_MS);
    for (CompletableFuture<?> one : sent) {
      try {
        one.get(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
      } catch (TimeoutException | ExecutionException e) {
        // The node rejoins the election when the time of its yield request ends.
        one.cancel(true);
      }
    }
  }

  @Override
  public long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  @Override
  public void pause(long ms) throws InterruptedException {
    Thread.sleep(ms);
  }

  /**
   * See {@link Input.StandDown}.
   *
   * @param data the content of the breadcrumb. Only the controller that wrote it can agree
   * @param holder the node that holds the lock and sends this request
   */
  HttpRequest standDown(String controller, String holder, String data, long token, long withinMs) {
    return post(
        controller,
        "/standdown?token="
            + token
            + "&node="
            + URLEncoder.encode(holder, StandardCharsets.UTF_8)
            + "&breadcrumb="
            + URLEncoder.encode(data, StandardCharsets.UTF_8)
            + "&within="
            + withinMs);
  }

  private HttpRequest post(String controller, String path) {
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(uri(controller, path)).POST(HttpRequest.BodyPublishers.noBody());
    if (!secret.isEmpty()) {
      builder.setHeader("Authorization", "Bearer " + secret);
    }
    return builder.build();
  }

  /**
   * Looks up a name that the JDK's client refuses, which blocks.
   *
   * @throws UncheckedIOException if that name is unknown
   */
  private static URI uri(String controller, String path) {
    HostPort at = HostPort.parse(controller, 80);
    if (at == null || !HostNames.isRefusedByJdk(at.host())) {
      return URI.create("http://" + controller + path);
    }
    try {
      String address = InetAddress.getByName(at.host()).getHostAddress();
      return URI.create("http://" + new HostPort(address, at.port()) + path);
    } catch (UnknownHostException e) {
      throw new UncheckedIOException(e);
    }
  }

  private CompletableFuture<HttpResponse<String>> start(Supplier<HttpRequest> request) {
    try {
      return http.sendAsync(request.get(), HttpResponse.BodyHandlers.ofString());
    } catch (UncheckedIOException unknownHost) {
      return CompletableFuture.failedFuture(unknownHost.getCause());
    }
  }

  private Answer send(String controller, Supplier<HttpRequest> request, long withinMs)
      throws ControlException, InterruptedException {
    var future = start(request);
    try {
      HttpResponse<String> response = future.get(withinMs, TimeUnit.MILLISECONDS);
      int status = response.statusCode();
      return new Answer(status == 200, status == ControlServer.TOO_LATE, response.body().strip());
    } catch (TimeoutException e) {
      future.cancel(true);
      throw new ControlException(
          "The controller at " + controller + " did not respond within " + withinMs + " ms.", e);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new ControlException(
          cause instanceof ConnectException
              ? "No controller listens at " + controller + "."
              : "The controller at "
                  + controller
                  + " can't be reached: "
                  + cause.getMessage()
                  + ".",
          cause);
    }
  }
}
