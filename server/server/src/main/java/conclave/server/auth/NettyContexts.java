package conclave.server.auth;

import conclave.server.config.ServerConfig.Tls;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.OpenSslCertificateCompressionConfig;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

/** Creates contexts that share no sessions, and that behave alike with either provider. */
final class NettyContexts {
  /** The JDK's default. */
  private static final Duration SESSION_LIFE = Duration.ofDays(1);

  /** Only a member's own connections, and clients without tickets, need an entry. */
  private static final int MAX_NATIVE_SESSIONS = 256;

  /** The JDK's limit. BoringSSL would buffer 100 KB for a peer that it doesn't know yet. */
  private static final int MAX_CHAIN_BYTES =
      Integer.getInteger("jdk.tls.maxHandshakeMessageSize", 32 << 10);

  private final SslContextBuilder builder;
  private final TlsProvider provider;

  /**
   * @param builder has the keys and the trust manager
   * @param authorities see {@link TlsProvider#choose}
   */
  NettyContexts(SslContextBuilder builder, Tls tls, OwnKeys keys, List<X509Certificate> authorities)
      throws TlsException {
    List<String> protocols = protocols(tls);
    SSLContext ofJvm = contextOfJvm("TLS");
    // The default suites are those of clients, which jdk.tls.client.cipherSuites restricts.
    SSLParameters jvm =
        new SSLParameters(
            ofJvm.getSupportedSSLParameters().getCipherSuites(),
            ofJvm.getDefaultSSLParameters().getProtocols());
    this.builder = builder.protocols(protocols);
    this.provider = TlsProvider.choose(tls, protocols, jvm, keys, authorities);
    builder.sslProvider(provider.isNative() ? SslProvider.OPENSSL_REFCNT : SslProvider.JDK);
    if (!tls.cipherSuites().isEmpty()) {
      builder.ciphers(tls.cipherSuites());
    } else if (provider.isNative()) {
      // Netty's defaults include suites that the JVM disables, such as TLS_RSA_*.
      List<String> enabled = List.of(jvm.getCipherSuites());
      builder.ciphers(
          null,
          (none, defaults, supported) ->
              defaults.stream().filter(enabled::contains).toArray(String[]::new));
    }
    if (provider.isNative()) {
      builder
          .sessionTimeout(SESSION_LIFE.toSeconds())
          .sessionCacheSize(MAX_NATIVE_SESSIONS)
          .option(OpenSslContextOption.MAX_CERTIFICATE_LIST_BYTES, MAX_CHAIN_BYTES)
          .option(
              OpenSslContextOption.CERTIFICATE_COMPRESSION_ALGORITHMS,
              OpenSslCertificateCompressionConfig.newBuilder().build());
    }
  }

  TlsProvider provider() {
    return provider;
  }

  /** Returns a context that the caller must release. */
  SslContext create() throws TlsException {
    SslContext context = null;
    try {
      context = builder.build();
      if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
        // Enables tickets for TLS 1.2, too. BoringSSL creates and rotates their keys.
        sessions.setTicketKeys();
      }
      // Protocols are validated only when an engine is created, so create one at startup.
      ReferenceCountUtil.release(context.newEngine(UnpooledByteBufAllocator.DEFAULT));
      return context;
    } catch (IOException | IllegalArgumentException e) {
      ReferenceCountUtil.release(context);
      throw new TlsException("the ssl.* settings are unusable", e);
    }
  }

  /** The enabled TLS versions: by default, all that the JVM enables, as in ZooKeeper 3.9. */
  private static List<String> protocols(Tls tls) throws TlsException {
    if (!tls.enabledProtocols().isEmpty()) {
      return tls.enabledProtocols();
    }
    String protocol = tls.protocol() == null ? "TLS" : tls.protocol();
    List<String> enabled = List.of(contextOfJvm(protocol).getDefaultSSLParameters().getProtocols());
    if (enabled.isEmpty()) {
      throw new TlsException(
          "ssl.protocol=%s is disabled in this JVM (jdk.tls.disabledAlgorithms in java.security)"
              .formatted(protocol));
    }
    return enabled;
  }

  private static SSLContext contextOfJvm(String protocol) throws TlsException {
    try {
      SSLContext context = SSLContext.getInstance(protocol);
      context.init(null, new TrustManager[0], null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new TlsException("this JVM doesn't support " + protocol, e);
    }
  }
}
