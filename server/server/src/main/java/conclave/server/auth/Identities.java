package conclave.server.auth;

import conclave.protocol.ClientInfo;
import conclave.protocol.Id;
import conclave.protocol.security.SessionBinding;
import conclave.protocol.security.Withdrawals;
import conclave.server.admin.Counter;
import conclave.server.admin.Recorder;
import conclave.server.admin.ServerMetrics;
import conclave.server.config.ServerConfig.Security;
import conclave.state.AuthSchemes;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Determines a connection's ids: its address, and those of successful auth requests. {@link
 * CertificateRules} gives those of a certificate. Thread-safe; never blocks.
 */
public final class Identities {

  private static final String IP = "ip";
  private static final String DIGEST = "digest";
  private static final String SASL = "sasl";
  static final String X509 = "x509";
  private static final String ENSEMBLE = "ensemble";
  static final String SUPER = "super";

  private final Security security;
  private final AuthSchemes schemes;
  private final Recorder recorder;
  private final Supplier<Withdrawals> withdrawals;
  private final Supplier<SessionBinding> binding;

  /**
   * @param metrics receives the number of {@code ensembleAuthName} checks
   */
  public Identities(
      Security security,
      ServerMetrics metrics,
      Supplier<Withdrawals> withdrawals,
      Supplier<SessionBinding> binding) {
    this.withdrawals = withdrawals;
    this.binding = binding;
    this.security = security;
    this.schemes = new AuthSchemes(security.authSchemes(), security.letAnySaslUserDo());
    this.recorder = metrics.newRecorder();
  }

  /** The schemes that ACLs may use. */
  public AuthSchemes schemes() {
    return schemes;
  }

  /** The ids of a new connection. */
  public List<Id> ofAddress(InetAddress address) {
    return List.of(new Id(IP, address.getHostAddress()));
  }

  public SessionBinding sessionBinding() {
    return binding.get();
  }

  /** Whether one of the ids is that of a withdrawn password. */
  public boolean haveWithdrawnPassword(List<Id> ids) {
    Set<String> digests = withdrawals.get().passwords();
    return ids.stream().anyMatch(id -> id.scheme().equals(DIGEST) && digests.contains(id.id()));
  }

  /** Adds the id of a completed SASL exchange. */
  public List<Id> withSasl(List<Id> ids, String name) {
    List<Id> known = security.saslSuperUsers().contains(name) ? with(ids, new Id(SUPER, "")) : ids;
    return with(known, new Id(SASL, name));
  }

  /** Whether clients must authenticate with SASL before any other request. */
  public boolean requiresSasl() {
    return security.enforcedAuthSchemes().contains(SASL);
  }

  /** Whether a client that fails SASL authentication may continue unauthenticated. */
  public boolean letsSaslFail() {
    return security.allowSaslFailedClients() && !requiresSasl();
  }

  /**
   * Checks an auth request and returns the new ids.
   *
   * @param proof the request's data, for example {@code user:password}
   * @param ids the client's present ids
   * @return null if authentication fails; the client gets AUTHFAILED, and the connection is closed
   */
  public @Nullable List<Id> authenticate(String scheme, byte @Nullable [] proof, List<Id> ids) {
    if (!schemes.names().contains(scheme)) {
      return null;
    }
    return switch (scheme) {
      case IP -> ids;
      case DIGEST -> proof == null ? null : withDigest(ids, proof);
      // Only the TLS handshake can authenticate with a certificate.
      case X509 -> ids.stream().anyMatch(id -> id.scheme().equals(X509)) ? ids : null;
      case ENSEMBLE -> isOurEnsemble(proof) ? ids : null;
      // SASL has its own requests.
      default -> null;
    };
  }

  /**
   * Whether a connection with these ids may send requests other than authentication ({@code
   * enforce.auth.*}).
   */
  public boolean mayAct(List<Id> ids) {
    return security.enforcedAuthSchemes().isEmpty()
        || ids.stream().anyMatch(id -> security.enforcedAuthSchemes().contains(id.scheme()));
  }

  /** The answer to whoAmI, without any hashes. */
  public List<ClientInfo> whoAmI(List<Id> ids) {
    return ids.stream().map(id -> new ClientInfo(id.scheme(), userName(id))).toList();
  }

  /** The names of these ids, separated by commas, for messages. */
  public String names(List<Id> ids) {
    return ids.stream()
        .map(this::userName)
        .filter(name -> !name.isEmpty())
        .collect(Collectors.joining(","));
  }

  private String userName(Id id) {
    if (!schemes.names().contains(id.scheme())) {
      return "";
    }
    int colon = id.id().indexOf(':');
    return id.scheme().equals(DIGEST) && colon >= 0 ? id.id().substring(0, colon) : id.id();
  }

  private @Nullable List<Id> withDigest(List<Id> ids, byte[] proof) {
    String digest = digest(security.digestAlgorithm(), new String(proof, StandardCharsets.UTF_8));
    if (withdrawals.get().passwords().contains(digest)) {
      return null;
    }
    List<Id> known = digest.equals(security.superDigest()) ? with(ids, new Id(SUPER, "")) : ids;
    return with(known, new Id(DIGEST, digest));
  }

  /** Converts {@code user:password} to {@code user:hash}; text without a colon is a user name. */
  public static String digest(String algorithm, String userAndPassword) {
    try {
      byte[] hash =
          MessageDigest.getInstance(algorithm)
              .digest(userAndPassword.getBytes(StandardCharsets.UTF_8));
      int colon = userAndPassword.indexOf(':');
      String user = colon < 0 ? userAndPassword : userAndPassword.substring(0, colon);
      return user + ":" + Base64.getEncoder().encodeToString(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(
          "algorithm=" + algorithm + " was available when the configuration was read", e);
    }
  }

  /**
   * Whether a failed auth request named another ensemble ({@code ensembleAuthName}). The client
   * must then try its next server, which it wouldn't do after AUTHFAILED.
   */
  public boolean isForAnotherEnsemble(String scheme) {
    return scheme.equals(ENSEMBLE) && schemes.names().contains(ENSEMBLE);
  }

  /** Accepts any name if none is configured, and clients that send none. */
  private boolean isOurEnsemble(byte @Nullable [] name) {
    if (name == null || name.length == 0 || security.ensembleAuthNames().isEmpty()) {
      count(Counter.ENSEMBLE_AUTH_SKIP);
      return true;
    }
    boolean ours = security.ensembleAuthNames().contains(new String(name, StandardCharsets.UTF_8));
    count(ours ? Counter.ENSEMBLE_AUTH_SUCCESS : Counter.ENSEMBLE_AUTH_FAIL);
    return ours;
  }

  /** All event loops share this recorder, which supports only one writer at a time. */
  private synchronized void count(Counter counter) {
    recorder.count(counter);
  }

  private static List<Id> with(List<Id> ids, Id id) {
    if (ids.contains(id)) {
      return ids;
    }
    List<Id> more = new ArrayList<>(ids);
    more.add(id);
    return List.copyOf(more);
  }
}
