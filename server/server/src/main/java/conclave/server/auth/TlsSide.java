package conclave.server.auth;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** The accepting or the connecting side of TLS connections. Thread-safe. */
final class TlsSide {
  private static final int MOST_REMEMBERED = 4096;

  private record Peer(X509Certificate certificate, String host) {}

  private final SslContext context;
  private final @Nullable PKIXBuilderParameters revocations;
  private final @Nullable HostCheck hosts;

  /** When a peer last passed the checks. Its older sessions resume without the network. */
  private final Map<Peer, Long> passedMs = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * @param context verifies that a certificate is trusted, without the network
   * @param revocations null if they aren't checked
   * @param hosts null if a certificate needn't match its host
   */
  TlsSide(
      SslContext context, @Nullable PKIXBuilderParameters revocations, @Nullable HostCheck hosts) {
    this.context = context;
    this.revocations = revocations;
    this.hosts = hosts;
  }

  SslContext context() {
    return context;
  }

  /**
   * @param host the other end's IP address, or its configured name
   * @param tasks runs the handshake's computations
   * @param waiting runs the checks of revocations, which block
   * @param gate null if the server checks no withdrawals
   */
  SslHandler newHandler(
      ByteBufAllocator allocator,
      String host,
      int port,
      Executor tasks,
      Executor waiting,
      WithdrawalGate.@Nullable Port gate) {
    SSLEngine engine = context.newEngine(allocator, host, port);
    boolean needsNetwork = revocations != null || hosts != null;
    if (!needsNetwork && gate == null) {
      return new SslHandler(engine, tasks);
    }
    SslHandler handler =
        new CheckedSslHandler(
            engine,
            tasks,
            (chain, sessionCreatedMs) -> {
              Peer peer = new Peer(chain.get(0), host);
              String refusal = gate == null ? null : gate.refusal(peer.certificate());
              if (refusal != null) {
                return CompletableFuture.failedFuture(new CertificateException(refusal));
              }
              if (!needsNetwork || hasPassedAfter(peer, sessionCreatedMs)) {
                return completedFuture(null);
              }
              return checkHost(peer.certificate(), host)
                  .thenCompose(matches -> checkRevocations(chain, waiting))
                  .thenRun(() -> passed(peer));
            });
    if (gate != null) {
      gate.gate().watch(handler);
    }
    return handler;
  }

  private synchronized boolean hasPassedAfter(Peer peer, long timeMs) {
    // After the clock has stepped back, new sessions would look older than the last check.
    passedMs.computeIfPresent(peer, (key, ms) -> ms > System.currentTimeMillis() ? null : ms);
    return passedMs.getOrDefault(peer, Long.MIN_VALUE) > timeMs;
  }

  private synchronized void passed(Peer peer) {
    passedMs.put(peer, System.currentTimeMillis());
    if (passedMs.size() > MOST_REMEMBERED) {
      passedMs.remove(passedMs.keySet().iterator().next());
    }
  }

  private CompletableFuture<Void> checkHost(X509Certificate certificate, String host) {
    if (hosts == null) {
      return completedFuture(null);
    }
    return context.isClient()
        ? hosts.ofServer(certificate, host)
        : hosts.ofClient(certificate, host);
  }

  private CompletableFuture<Void> checkRevocations(List<X509Certificate> chain, Executor waiting) {
    if (revocations == null) {
      return completedFuture(null);
    }
    PKIXBuilderParameters checks = (PKIXBuilderParameters) revocations.clone();
    return CompletableFuture.runAsync(() -> buildPath(checks, chain), waiting);
  }

  private static void buildPath(PKIXBuilderParameters checks, List<X509Certificate> chain) {
    X509CertSelector target = new X509CertSelector();
    target.setCertificate(chain.get(0));
    checks.setTargetCertConstraints(target);
    try {
      checks.addCertStore(
          CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
      CertPathBuilder.getInstance("PKIX").build(checks);
    } catch (GeneralSecurityException e) {
      throw new CompletionException(e);
    }
  }
}
