package conclave.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * Plays Microsoft Entra ID on loopback: exchanges the token of a pod's service account for access
 * tokens that {@link Azurite} accepts. The announced lifetime can differ from the real one.
 */
public final class TokenEndpoint implements AutoCloseable {
  private final HttpsServer server;
  private final Path tokenFile;
  private final AtomicInteger requests = new AtomicInteger();
  private volatile String podToken = "";
  private volatile Duration lifetime = Duration.ofHours(1);
  private volatile Duration announced = Duration.ofHours(1);
  private volatile int refusal = 401;

  public TokenEndpoint(Path home, Path keyStore) throws IOException, GeneralSecurityException {
    tokenFile = home.resolve("pod-token");
    renewPodToken();
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(Certificates.load(keyStore), Certificates.PASSWORD.toCharArray());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.createContext("/tenant/oauth2/v2.0/token", this::answer);
    server.start();
  }

  /** Returns the variables that Azure's webhook adds to a pod. */
  public Map<String, String> variables() {
    return Map.of(
        "AZURE_AUTHORITY_HOST",
        "https://127.0.0.1:" + server.getAddress().getPort() + "/",
        "AZURE_TENANT_ID",
        "tenant",
        "AZURE_CLIENT_ID",
        "client",
        "AZURE_FEDERATED_TOKEN_FILE",
        tokenFile.toString());
  }

  public int requests() {
    return requests.get();
  }

  /** Sets the real lifetime of further access tokens. */
  public void issueFor(Duration next) {
    lifetime = next;
  }

  /** Sets the lifetime that further answers state. */
  public void announce(Duration next) {
    announced = next;
  }

  /** Answers with this status, and quotes the request, until the pod's token is renewed. */
  public void refuseWith(int status) {
    refusal = status;
    podToken = "none";
  }

  /** Replaces the pod's token, as the kubelet does. */
  public void renewPodToken() throws IOException {
    podToken = webToken("{\"jti\":\"" + UUID.randomUUID() + "\"}");
    Path next = Files.writeString(tokenFile.resolveSibling("next-token"), podToken);
    Files.move(next, tokenFile, StandardCopyOption.ATOMIC_MOVE);
  }

  private void answer(HttpExchange exchange) throws IOException {
    requests.incrementAndGet();
    String form =
        URLDecoder.decode(new String(exchange.getRequestBody().readAllBytes(), UTF_8), UTF_8);
    boolean isValid =
        Stream.of(
                "grant_type=client_credentials",
                "client_id=client",
                "client_assertion=" + podToken,
                "https://storage.azure.com/.default")
            .allMatch(form::contains);
    String json =
        isValid
            ? "{\"token_type\":\"Bearer\",\"expires_in\":"
                + announced.toSeconds()
                + ",\"access_token\":\""
                + accessToken()
                + "\"}"
            : "{\"error\":\"invalid_client\",\"error_description\":\"Refused: " + form + "\"}";
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(isValid ? 200 : refusal, json.length());
    exchange.getResponseBody().write(json.getBytes(UTF_8));
    exchange.close();
  }

  private String accessToken() {
    return webToken(
        """
        {"aud":"https://storage.azure.com","iss":"https://sts.windows.net/tenant/","iat":1,"nbf":1,"exp":%s}\
        """
            .formatted(Instant.now().plus(lifetime).getEpochSecond()));
  }

  /** Azurite checks no signature. */
  private static String webToken(String claims) {
    return Stream.of("{\"alg\":\"RS256\",\"typ\":\"JWT\"}", claims, "signature")
        .map(part -> Base64.getUrlEncoder().withoutPadding().encodeToString(part.getBytes(UTF_8)))
        .collect(Collectors.joining("."));
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
