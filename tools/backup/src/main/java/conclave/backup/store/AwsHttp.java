package conclave.backup.store;

import conclave.backup.store.ProxyRules.Route;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/** Sends the requests of AWS's SDK through a {@link StoreNetwork}, and explains their failures. */
final class AwsHttp implements SdkHttpClient {
  /** A header that is added to each answer, for {@link S3Failure}. */
  static final String ADVICE = "conclave-advice";

  private final StoreNetwork network;

  AwsHttp(StoreNetwork network) {
    this.network = network.withHttpProxyForTls();
  }

  /** The SDK builds its own clients for STS, and accepts only a class name for their transport. */
  public static final class ForSts implements SdkHttpService {
    private static final AtomicReference<AwsHttp> LATEST = new AtomicReference<>();

    static void use(AwsHttp http) {
      LATEST.set(http);
      System.setProperty(
          SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), ForSts.class.getName());
    }

    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
      return new Latest();
    }

    private static final class Latest implements SdkHttpClient.Builder<Latest> {
      @Override
      public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
        return Objects.requireNonNull(LATEST.get());
      }
    }
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    try {
      URI target = request.httpRequest().getUri();
      Route route = network.routeTo(target);
      HttpURLConnection connection = network.open(target, route);
      return new Explained(
          UrlConnectionHttpClient.create(uri -> connection).prepareRequest(request),
          request.httpRequest(),
          route,
          network);
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  @Override
  public void close() {}

  private record Explained(
      ExecutableHttpRequest request, SdkHttpRequest head, Route route, StoreNetwork network)
      implements ExecutableHttpRequest {
    @Override
    public HttpExecuteResponse call() throws IOException {
      try {
        HttpExecuteResponse answer = request.call();
        return HttpExecuteResponse.builder()
            .response(answer.httpResponse().toBuilder().putHeader(ADVICE, route.advice()).build())
            .responseBody(
                answer
                    .responseBody()
                    .orElseGet(() ->
                        answer.httpResponse().isSuccessful()
                            ? null
                            : EarlyRefusal.read(head, route, network)))
            .build();
      } catch (IOException e) {
        String advice = StoreNetwork.advice(route, e);
        if (advice.isEmpty()) {
          throw e;
        }
        // The SDK replaces the message if a cause is an UnknownHostException.
        throw e instanceof UnknownHostException
            ? new IOException("unknown host " + e.getMessage() + advice)
            : new IOException(e.getMessage() + advice, e);
      }
    }

    @Override
    public void abort() {
      request.abort();
    }
  }
}
