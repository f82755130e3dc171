package conclave.server.auth;

import java.security.KeyManagementException;
import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * A client's context that checks its files before each connection, so it needs no thread. New
 * content replaces the whole context, because a resumed TLS session would keep the old certificate.
 */
final class RenewingContext extends SSLContext {

  RenewingContext(ReloadedContext<SSLContext> context) {
    super(new Delegate(context), context.get().getProvider(), context.get().getProtocol());
  }

  private static final class Delegate extends SSLContextSpi {
    private final ReloadedContext<SSLContext> context;

    Delegate(ReloadedContext<SSLContext> context) {
      this.context = context;
    }

    private SSLContext current() {
      context.reloadIfChanged();
      return context.get();
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
        throws KeyManagementException {
      throw new KeyManagementException("this context is initialised from its files");
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
      return current().getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
      return current().getServerSocketFactory();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
      return current().createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
      return current().createSSLEngine(host, port);
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
      return context.get().getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
      return context.get().getClientSessionContext();
    }
  }
}
