package conclave.backup.store;

import conclave.backup.store.ProxyRules.Route;
import conclave.protocol.security.HostNames;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/**
 * Sends requests to one container of Blob Storage. Answers are read whole, because the JDK's client
 * has no timeout for a streamed body. Thread-safe.
 */
final class AzureClient {
  private static final String API_VERSION = "2021-08-06";
  private static final int TOO_MANY_REQUESTS = 429;
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  private final String location;
  private final String containerUrl;
  private final AzureCredentials credentials;
  private final Route route;
  private final HttpClient http;

  /** An answer without its request, whose URL may have a SAS. */
  record Answer(int status, HttpHeaders headers, byte[] body) {
    String header(String name) {
      return headers.firstValue(name).orElse("");
    }

    /** Returns Azure's error code; empty without one. */
    String code() {
      return header("x-ms-error-code");
    }

    boolean isSuccess() {
      return status / 100 == 2;
    }

    boolean isUnauthorised() {
      return status == HttpURLConnection.HTTP_UNAUTHORIZED
          || status == HttpURLConnection.HTTP_FORBIDDEN;
    }

    /** Leaves out the body, which may quote the request. */
    String reason() {
      return (status + " " + code()).strip();
    }
  }

  /**
   * @param location names the store in messages
   */
  AzureClient(
      String location, String containerUrl, AzureCredentials credentials, StoreNetwork network)
      throws IOException {
    this.location = location;
    this.containerUrl = containerUrl;
    this.credentials = credentials;
    route = network.routeTo(URI.create(containerUrl));
    http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Timeouts.CONNECT)
            .sslContext(network.tls())
            .proxy(
                route.proxy().type() == Proxy.Type.HTTP
                    ? ProxySelector.of(usable((InetSocketAddress) route.proxy().address()))
                    : HttpClient.Builder.NO_PROXY)
            .build();
  }

  /** Whether another attempt may get a better status. */
  static boolean mayPass(int status) {
    return status == HttpURLConnection.HTTP_CLIENT_TIMEOUT
        || status == TOO_MANY_REQUESTS
        || status >= HttpURLConnection.HTTP_INTERNAL_ERROR;
  }

  /** The JDK's client makes a URI of the proxy's name, which fails with an underscore. */
  private InetSocketAddress usable(InetSocketAddress proxy) throws IOException {
    if (!HostNames.isRefusedByJdk(proxy.getHostString())) {
      return proxy;
    }
    try {
      byte[] address = InetAddress.getByName(proxy.getHostString()).getAddress();
      return new InetSocketAddress(InetAddress.getByAddress(address), proxy.getPort());
    } catch (UnknownHostException e) {
      throw new IOException("Unknown host " + proxy.getHostString() + route.advice(), e);
    }
  }

  static boolean isThrottled(int status, String retryAfter) {
    return status == TOO_MANY_REQUESTS || (mayPass(status) && !retryAfter.isEmpty());
  }

  /**
   * Returns the answer to a request, whatever its status.
   *
   * @param target the encoded path and query that follow the container's URL
   * @param bytes about how much is sent or received
   * @param details sets the method, the body and further headers
   */
  Answer send(String target, long bytes, UnaryOperator<HttpRequest.Builder> details)
      throws IOException {
    Duration limit = Timeouts.ofTransfer(bytes);
    Answer answer = attempt(target, limit, details);
    return answer.isUnauthorised() && credentials.discard()
        ? attempt(target, limit, details)
        : answer;
  }

  private Answer attempt(String target, Duration limit, UnaryOperator<HttpRequest.Builder> details)
      throws IOException {
    HttpRequest.Builder builder = credentials.request(containerUrl + target);
    if (!route.login().isEmpty()) {
      builder.header(Route.LOGIN_HEADER, route.authorization());
    }
    HttpRequest request =
        details
            .apply(builder)
            .header("x-ms-version", API_VERSION)
            .header("x-ms-date", DATE.format(Instant.now()))
            .build();
    Future<HttpResponse<byte[]>> pending =
        http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray());
    try {
      HttpResponse<byte[]> response = pending.get(limit.toSeconds(), TimeUnit.SECONDS);
      return new Answer(response.statusCode(), response.headers(), response.body());
    } catch (InterruptedException e) {
      pending.cancel(true);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the store");
    } catch (TimeoutException e) {
      pending.cancel(true);
      throw new UnreachableStoreException(
          location, "no answer in " + limit.toSeconds() + " s" + route.advice(), null);
    } catch (ExecutionException e) {
      // The JDK's ConnectException has no message, and other causes may quote the URL.
      String reason =
          e.getCause() instanceof ConnectException
              ? "no connection to " + request.uri().getAuthority()
              : AzureSettings.withoutSecrets(String.valueOf(e.getMessage()));
      throw new UnreachableStoreException(location, reason + StoreNetwork.advice(route, e), null);
    }
  }

  /**
   * Fails unless the answer is a success.
   *
   * @param action a verb and its object
   */
  void check(Answer answer, String action) throws IOException {
    // An answer without a code may be the proxy's.
    String proxy = answer.code().isEmpty() ? route.advice() : "";
    if (mayPass(answer.status()) || answer.code().equals("Md5Mismatch")) {
      throw new UnreachableStoreException(
          location,
          answer.reason() + proxy,
          null,
          isThrottled(answer.status(), answer.header("Retry-After"))
              || answer.code().equals("ServerBusy"));
    }
    if (!answer.isSuccess()) {
      String advice =
          answer.isUnauthorised()
              ? ". "
                  + credentials.advice()
                  + ", and that the account's firewall admits this machine"
              : "";
      throw new IOException(
          location + " refuses to " + action + ": " + answer.reason() + advice + proxy);
    }
  }

  /** Aborts the requests in flight. */
  void close() {
    http.shutdownNow();
  }
}
