package conclave.client;

import conclave.protocol.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a client. The {@link #defaults} suit most applications. Immutable: each {@code
 * with} method returns a copy.
 */
public final class ClientOptions {
  private static final ClientOptions DEFAULTS = new ClientOptions();

  private int sessionTimeoutMs = 30_000;
  private int connectTimeoutMs = 5_000;
  private long firstConnectWithinMs = 15_000;
  private long requestTimeoutMs = 30_000;
  private boolean acceptReadOnly;
  private boolean renewSession = true;
  private int maxReplyBytes = 64 << 20;
  private List<Credentials> credentials = List.of();
  private List<Acl> defaultAcl = Acl.OPEN;
  private @Nullable TlsOptions tls;
  private @Nullable SaslOptions sasl;

  private ClientOptions() {}

  private ClientOptions(ClientOptions other) {
    sessionTimeoutMs = other.sessionTimeoutMs;
    connectTimeoutMs = other.connectTimeoutMs;
    firstConnectWithinMs = other.firstConnectWithinMs;
    requestTimeoutMs = other.requestTimeoutMs;
    acceptReadOnly = other.acceptReadOnly;
    renewSession = other.renewSession;
    maxReplyBytes = other.maxReplyBytes;
    credentials = other.credentials;
    defaultAcl = other.defaultAcl;
    tls = other.tls;
    sasl = other.sasl;
  }

  /**
   * Credentials, such as {@code digest} with {@code user:password}.
   *
   * @param scheme the server's name for the scheme
   */
  public record Credentials(String scheme, byte[] secret) {
    @Override
    public String toString() {
      return scheme + ":***";
    }
  }

  public static ClientOptions defaults() {
    return DEFAULTS;
  }

  /**
   * The session timeout: how long the session outlives its connection. The server may choose
   * another value.
   */
  public int sessionTimeoutMs() {
    return sessionTimeoutMs;
  }

  public ClientOptions withSessionTimeoutMs(int ms) {
    ClientOptions copy = new ClientOptions(this);
    copy.sessionTimeoutMs = requirePositive("sessionTimeoutMs", ms);
    return copy;
  }

  /**
   * The time limit for an attempt to connect to one server, including the handshake. To keep a
   * session, an attempt takes no longer than a third of the session timeout.
   */
  public int connectTimeoutMs() {
    return connectTimeoutMs;
  }

  public ClientOptions withConnectTimeoutMs(int ms) {
    ClientOptions copy = new ClientOptions(this);
    copy.connectTimeoutMs = requirePositive("connectTimeoutMs", ms);
    return copy;
  }

  /**
   * The time for which {@link ConclaveClient#connect} tries to reach a server; with 0 it tries
   * every server once.
   */
  public long firstConnectWithinMs() {
    return firstConnectWithinMs;
  }

  public ClientOptions withFirstConnectWithinMs(long ms) {
    if (ms < 0) {
      throw new IllegalArgumentException("firstConnectWithinMs=" + ms + ", but must be at least 0");
    }
    ClientOptions copy = new ClientOptions(this);
    copy.firstConnectWithinMs = ms;
    return copy;
  }

  /**
   * The time limit for a request, including the time without a connection. For single requests see
   * {@link ConclaveClient#within}.
   */
  public long requestTimeoutMs() {
    return requestTimeoutMs;
  }

  public ClientOptions withRequestTimeoutMs(long ms) {
    if (ms <= 0) {
      throw new IllegalArgumentException("requestTimeoutMs=" + ms + ", but must be at least 1");
    }
    ClientOptions copy = new ClientOptions(this);
    copy.requestTimeoutMs = ms;
    return copy;
  }

  /** Whether a server without a quorum is accepted, for reads. */
  public boolean acceptReadOnly() {
    return acceptReadOnly;
  }

  public ClientOptions withAcceptReadOnly(boolean accept) {
    ClientOptions copy = new ClientOptions(this);
    copy.acceptReadOnly = accept;
    return copy;
  }

  /** Whether the client starts a new session after it has lost one. */
  public boolean renewSession() {
    return renewSession;
  }

  public ClientOptions withRenewSession(boolean renew) {
    ClientOptions copy = new ClientOptions(this);
    copy.renewSession = renew;
    return copy;
  }

  /** The longest accepted reply. A longer one is skipped, and its request fails. */
  public int maxReplyBytes() {
    return maxReplyBytes;
  }

  public ClientOptions withMaxReplyBytes(int bytes) {
    ClientOptions copy = new ClientOptions(this);
    copy.maxReplyBytes = requirePositive("maxReplyBytes", bytes);
    return copy;
  }

  /** The credentials that are sent first on every connection. */
  public List<Credentials> credentials() {
    return credentials;
  }

  /** Adds credentials, such as {@code digest} with {@code user:password}. */
  public ClientOptions withCredentials(String scheme, byte[] secret) {
    ClientOptions copy = new ClientOptions(this);
    List<Credentials> all = new ArrayList<>(credentials);
    all.add(new Credentials(Objects.requireNonNull(scheme), secret.clone()));
    copy.credentials = List.copyOf(all);
    return copy;
  }

  /**
   * The ACL of znodes that are created without one: also of missing parents, and of the recipes'
   * znodes. By default they are open to every client.
   */
  public List<Acl> defaultAcl() {
    return defaultAcl;
  }

  public ClientOptions withDefaultAcl(List<Acl> acl) {
    if (acl.isEmpty()) {
      throw new IllegalArgumentException("defaultAcl is empty, but needs at least one entry");
    }
    ClientOptions copy = new ClientOptions(this);
    copy.defaultAcl = List.copyOf(acl);
    return copy;
  }

  /** The encryption; null for none. */
  public @Nullable TlsOptions tls() {
    return tls;
  }

  public ClientOptions withTls(TlsOptions options) {
    ClientOptions copy = new ClientOptions(this);
    copy.tls = Objects.requireNonNull(options);
    return copy;
  }

  /** The SASL login; null for none. */
  public @Nullable SaslOptions sasl() {
    return sasl;
  }

  public ClientOptions withSasl(SaslOptions options) {
    ClientOptions copy = new ClientOptions(this);
    copy.sasl = Objects.requireNonNull(options);
    return copy;
  }

  private static int requirePositive(String name, int value) {
    if (value <= 0) {
      throw new IllegalArgumentException(name + "=" + value + ", but must be at least 1");
    }
    return value;
  }
}
