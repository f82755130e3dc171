package conclave.server.auth;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.server.auth.CertificateVerdict.Admitted;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The accepting or the connecting side of TLS connections. Neither provider calls a trust manager
 * when it resumes a session, so this class checks the peer after every handshake. Thread-safe.
 */
final class TlsSide implements AutoCloseable {
  /** All inputs of the checks that need the network. */
  private record Peer(List<X509Certificate> chain, String host, Set<String> members) {}

  private final NettyContexts contexts;
  private final CertificateRules rules;
  private final @Nullable PKIXBuilderParameters revocations;
  private final @Nullable HostCheck hosts;
  private final PassedChecks<Peer> passed = new PassedChecks<>(InstantSource.system());
  volatile SslContext context;
  private boolean isClosed;

  /**
   * @param rules have the trust manager of the contexts
   * @param revocations null if they aren't checked
   * @param hosts null if a certificate needn't match its host
   */
  TlsSide(
      NettyContexts contexts,
      CertificateRules rules,
      @Nullable PKIXBuilderParameters revocations,
      @Nullable HostCheck hosts)
      throws TlsException {
    this.contexts = contexts;
    this.context = contexts.create();
    this.rules = rules;
    this.revocations = revocations;
    this.hosts = hosts;
  }

  TlsProvider provider() {
    return contexts.provider();
  }

  /**
   * Returns a handler that must be added to a pipeline, which releases its engine.
   *
   * @param host the other end's IP address, or its configured name
   * @param tasks runs the handshake's computations
   * @param waiting runs the checks of revocations, which block
   */
  synchronized CheckedSslHandler newHandler(
      ByteBufAllocator allocator,
      String host,
      int port,
      Executor tasks,
      Executor waiting,
      CertificateRules.Port at) {
    SslContext used = context;
    SSLEngine engine = used.newEngine(allocator, host, port);
    CheckedSslHandler handler =
        new CheckedSslHandler(
            engine,
            tasks,
            (chain, handshake) -> {
              Admitted admitted = admit(used, chain, engine.getSession(), at);
              return checkByNetwork(chain, host, engine, waiting, handshake)
                  .thenApply(done -> admitted);
            });
    WithdrawalGate.Port gate = at.gate();
    if (gate != null) {
      gate.gate().watch(handler);
    }
    return handler;
  }

  private Admitted admit(
      SslContext used, List<X509Certificate> chain, SSLSession session, CertificateRules.Port at)
      throws CertificateException, TlsException {
    CertificateVerdict verdict =
        rules.judge(chain, used.isClient() ? keyExchange(session.getCipherSuite()) : null, at);
    if (verdict instanceof CertificateVerdict.Untrusted untrusted) {
      forgetSessions(used);
      throw untrusted.cause();
    }
    if (verdict instanceof CertificateVerdict.Refused refused) {
      throw new CertificateException(refused.reason());
    }
    return (Admitted) verdict;
  }

  /** It determines the key usage that a server's certificate needs. TLS 1.3 names none. */
  private static String keyExchange(String cipherSuite) {
    int end = cipherSuite.indexOf("_WITH_");
    return end < 0 ? "UNKNOWN" : cipherSuite.substring("TLS_".length(), end);
  }

  /**
   * Makes the peer's next handshake a full one, in which it can present a renewed certificate. A
   * single ticket can't be invalidated, and even a refused handshake renews it. The untrusted
   * certificate gets no new session, so it can't cause this again.
   */
  private synchronized void forgetSessions(SslContext used) throws TlsException {
    if (!isClosed && context.equals(used)) {
      context = contexts.create();
      ReferenceCountUtil.release(used);
    }
  }

  /** Releases the context. Its native memory is freed when its last connection has closed. */
  @Override
  public synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      ReferenceCountUtil.release(context);
    }
  }

  private CompletableFuture<Void> checkByNetwork(
      List<X509Certificate> chain,
      String host,
      SSLEngine engine,
      Executor waiting,
      Future<?> handshake) {
    if (revocations == null && hosts == null) {
      return completedFuture(null);
    }
    return passed.reuseOrRun(
        new Peer(chain, host, hosts == null ? Set.of() : hosts.members()),
        sessionCreatedMs(engine),
        () ->
            checkHost(chain.get(0), host)
                .thenCompose(matches -> checkRevocations(chain, waiting, handshake)));
  }

  /**
   * BoringSSL counts whole seconds, and a resumption restarts its count. So a resumed session
   * counts as older than any check, and a new one as younger.
   */
  private static long sessionCreatedMs(SSLEngine engine) {
    if (engine instanceof ReferenceCountedOpenSslEngine boringSsl) {
      return boringSsl.isSessionReused() ? 0 : Long.MAX_VALUE;
    }
    return engine.getSession().getCreationTime();
  }

  private CompletableFuture<Void> checkHost(X509Certificate certificate, String host) {
    if (hosts == null) {
      return completedFuture(null);
    }
    return context.isClient()
        ? hosts.ofServer(certificate, host)
        : hosts.ofClient(certificate, host);
  }

  private CompletableFuture<Void> checkRevocations(
      List<X509Certificate> chain, Executor waiting, Future<?> handshake) {
    if (revocations == null) {
      return completedFuture(null);
    }
    PKIXBuilderParameters checks = (PKIXBuilderParameters) revocations.clone();
    return CompletableFuture.runAsync(
        () -> {
          // After an outage of the responder, new clients must not wait behind closed connections.
          if (handshake.isDone()) {
            throw new CancellationException("the connection is closed");
          }
          buildPath(checks, chain);
        },
        waiting);
  }

  /**
   * Returns the JDK's own builder, which leaves the signatures to the preferred provider. That of
   * Bouncy Castle caches a CA's answers, and so continues to admit a revoked certificate.
   */
  static CertPathBuilder pathBuilder() throws GeneralSecurityException {
    return CertPathBuilder.getInstance("PKIX", "SUN");
  }

  private static void buildPath(PKIXBuilderParameters checks, List<X509Certificate> chain) {
    X509CertSelector target = new X509CertSelector();
    target.setCertificate(chain.get(0));
    checks.setTargetCertConstraints(target);
    try {
      checks.addCertStore(
          CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
      pathBuilder().build(checks);
    } catch (GeneralSecurityException e) {
      // The chain is trusted already. Unless it is revoked, the builder drops the cause.
      throw new CompletionException(
          e.getCause() != null
              ? e
              : new CertificateException(
                  "the certificate's revocation status is unknown: it names no CRL or OCSP responder, or that doesn't answer"));
    }
  }
}
