package conclave.client;

import conclave.protocol.Acl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * Configures and connects a client. Other settings have the values of {@link
 * ClientOptions#defaults}.
 *
 * <pre>{@code
 * ConclaveClient client =
 *     ConclaveClient.builder("zk1:2181,zk2:2181/app")
 *         .sessionTimeout(Duration.ofSeconds(10))
 *         .connectBlocking();
 * }</pre>
 */
public final class ClientBuilder {
  private static final Duration LONGEST = Duration.ofMillis(Integer.MAX_VALUE);

  private final String servers;
  private ClientOptions options = ClientOptions.defaults();

  ClientBuilder(String servers) {
    this.servers = servers;
  }

  /** Sets how long the session outlives its connection. The server may choose another value. */
  public ClientBuilder sessionTimeout(Duration timeout) {
    options = options.withSessionTimeoutMs(millis("sessionTimeout", timeout));
    return this;
  }

  /** Sets the time limit for an attempt to connect to one server. */
  public ClientBuilder connectTimeout(Duration timeout) {
    options = options.withConnectTimeoutMs(millis("connectTimeout", timeout));
    return this;
  }

  /** Sets how long the client tries to reach any server before {@link #connect} fails. */
  public ClientBuilder firstConnectWithin(Duration time) {
    options =
        options.withFirstConnectWithinMs(time.isZero() ? 0 : millis("firstConnectWithin", time));
    return this;
  }

  /** Sets the time limit for requests, including the time without a connection. */
  public ClientBuilder requestTimeout(Duration timeout) {
    options = options.withRequestTimeoutMs(millis("requestTimeout", timeout));
    return this;
  }

  /** Adds credentials, such as {@code digest} with {@code user:password}. */
  public ClientBuilder credentials(String scheme, byte[] secret) {
    options = options.withCredentials(scheme, secret);
    return this;
  }

  /** Sets the ACL of znodes that are created without one, including those of the recipes. */
  public ClientBuilder defaultAcl(List<Acl> acl) {
    options = options.withDefaultAcl(acl);
    return this;
  }

  /** Encrypts the connection. */
  public ClientBuilder tls(TlsOptions tls) {
    options = options.withTls(tls);
    return this;
  }

  /**
   * Encrypts the connection with the PEM files of {@code conclave cert client}, and notices their
   * renewal; see {@link TlsOptions#fromPem}.
   */
  public ClientBuilder tls(Path authorities, Path keyAndCertificate) {
    return tls(TlsOptions.fromPem(authorities, keyAndCertificate));
  }

  /** Authenticates with SASL. */
  public ClientBuilder sasl(SaslOptions sasl) {
    options = options.withSasl(sasl);
    return this;
  }

  /** Sets whether the client accepts a server without a quorum, for reads. */
  public ClientBuilder acceptReadOnly(boolean accept) {
    options = options.withAcceptReadOnly(accept);
    return this;
  }

  /** Sets whether the client starts a new session after it has lost one. */
  public ClientBuilder renewSession(boolean renew) {
    options = options.withRenewSession(renew);
    return this;
  }

  /** Connects as {@link ConclaveClient#connect(String, ClientOptions)} does. */
  public CompletableFuture<ConclaveClient> connect() {
    return ConclaveClient.connect(servers, options);
  }

  /**
   * Connects and waits for the session. Throws the failure of the connection attempt.
   *
   * @throws CancellationException if the thread is interrupted, which keeps its interrupt flag
   */
  public ConclaveClient connectBlocking() {
    return BlockingClient.join(connect());
  }

  private static int millis(String name, Duration time) {
    if (time.compareTo(Duration.ofMillis(1)) < 0) {
      throw new IllegalArgumentException(name + "=" + time + ", but must be at least 1 ms");
    }
    return time.compareTo(LONGEST) > 0 ? Integer.MAX_VALUE : (int) time.toMillis();
  }
}
