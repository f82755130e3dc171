package conclave.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.microsoft.aad.msal4j.ClientCredentialFactory;
import com.microsoft.aad.msal4j.ClientCredentialParameters;
import com.microsoft.aad.msal4j.ConfidentialClientApplication;
import com.microsoft.aad.msal4j.HttpResponse;
import com.microsoft.aad.msal4j.IAuthenticationResult;
import com.microsoft.aad.msal4j.IHttpResponse;
import com.microsoft.aad.msal4j.MsalServiceException;
import conclave.backup.store.ProxyRules.Route;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the token of a pod's service account for access tokens of Microsoft Entra ID. Only this
 * class needs {@code lib/azure}.
 */
final class WorkloadIdentity implements AzureCredentials {
  private static final Set<String> SCOPES = Set.of("https://storage.azure.com/.default");
  private static final Duration RENEWAL_MARGIN = Duration.ofMinutes(5);

  private final String authority;
  private final StoreNetwork network;
  private final Route route;
  private final ConfidentialClientApplication application;

  /** MSAL's own cache doesn't find the tokens of every authority. */
  private volatile @Nullable IAuthenticationResult cached;

  /**
   * Sends no request.
   *
   * @param tokenFile is read for each exchange, because the kubelet replaces it
   */
  WorkloadIdentity(String authority, String clientId, Path tokenFile, StoreNetwork network)
      throws IOException {
    this.authority = authority;
    this.network = network;
    route = network.routeTo(URI.create(authority));
    if (Files.readString(tokenFile).isBlank()) {
      throw new IOException(tokenFile + " has no token");
    }
    application =
        ConfidentialClientApplication.builder(
                clientId,
                ClientCredentialFactory.createFromCallback(
                    () -> Files.readString(tokenFile).strip()))
            .authority(authority)
            // Otherwise MSAL also asks Microsoft's public cloud, or the machine's metadata service.
            .instanceDiscovery(false)
            .validateAuthority(false)
            .disableInternalRetries()
            .httpClient(this::post)
            .build();
  }

  /** MSAL's own client can't log in at a proxy. An exchange has no other kind of request. */
  private IHttpResponse post(com.microsoft.aad.msal4j.HttpRequest request) throws IOException {
    HttpURLConnection connection = network.open(URI.create(request.url().toString()), route);
    request.headers().forEach(connection::setRequestProperty);
    connection.setDoOutput(true);
    connection.getOutputStream().write(request.body().getBytes(UTF_8));
    int status = connection.getResponseCode();
    if (AzureClient.isThrottled(
        status, Objects.requireNonNullElse(connection.getHeaderField("Retry-After"), ""))) {
      connection.disconnect();
      throw new UnreachableStoreException(authority, "throttled with " + status, null, true);
    }
    HttpResponse answer = new HttpResponse().statusCode(status);
    connection
        .getHeaderFields()
        .forEach(
            (name, values) -> answer.headers().put(Objects.requireNonNullElse(name, ""), values));
    try (InputStream body =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      return answer.body(body == null ? "" : new String(body.readAllBytes(), UTF_8));
    }
  }

  @Override
  public HttpRequest.Builder request(String url) throws IOException {
    return HttpRequest.newBuilder(URI.create(url)).header("Authorization", "Bearer " + token());
  }

  private String token() throws IOException {
    IAuthenticationResult token = cached;
    if (token == null
        || token.expiresOnDate().toInstant().isBefore(Instant.now().plus(RENEWAL_MARGIN))) {
      try {
        token = exchange();
        cached = token;
      } catch (UnreachableStoreException e) {
        if (token == null || token.expiresOnDate().toInstant().isBefore(Instant.now())) {
          throw e;
        }
      }
    }
    return token.accessToken();
  }

  private IAuthenticationResult exchange() throws IOException {
    var parameters = ClientCredentialParameters.builder(SCOPES).skipCache(true).build();
    try {
      return application.acquireToken(parameters).get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for a token");
    } catch (ExecutionException e) {
      throw explained(Objects.requireNonNullElse(e.getCause(), e));
    }
  }

  /** The result has no cause, because that may quote a token. */
  private IOException explained(Throwable failure) {
    if (failure.getCause() instanceof UnreachableStoreException throttled) {
      return throttled;
    }
    String reason =
        AzureSettings.withoutSecrets(
            String.valueOf(failure.getMessage()).lines().findFirst().orElse(""));
    return failure instanceof MsalServiceException answer
            && answer.statusCode() != null
            && !AzureClient.mayPass(answer.statusCode())
        ? new IOException(authority + " refuses the pod's identity: " + reason)
        : new UnreachableStoreException(
            authority, reason + StoreNetwork.advice(route, failure), null);
  }

  @Override
  public boolean discard() {
    cached = null;
    return true;
  }

  @Override
  public String advice() {
    return "Check that the identity "
        + application.clientId()
        + " has the role Storage Blob Data Contributor";
  }
}
