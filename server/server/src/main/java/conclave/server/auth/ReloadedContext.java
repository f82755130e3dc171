package conclave.server.auth;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A TLS context that is rebuilt when its stores change. Servers and commands load all their keys
 * and trusted certificates through it. Thread-safe.
 */
final class ReloadedContext<T> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadedContext.class);

  /** Creates a context from the stores that it asks for. */
  interface Factory<T> {
    T create(TlsMaterial material) throws TlsException;
  }

  private final TlsMaterial material;
  private final Factory<T> factory;
  private volatile T context;
  private volatile Validity validity;

  /** Keeps the sides open while an engine is created. Files aren't read under this lock. */
  private final Object inUse = new Object();

  private volatile List<TlsSide> sides;
  private boolean isClosed;

  /** What uses the context, for the log; null to log no provider. */
  private @Nullable String purpose;

  /** Whether the last attempt to create the context has failed. */
  private boolean isStale;

  private boolean trustsOwnAuthority;

  ReloadedContext(RenewalChecks checks, Factory<T> factory) throws TlsException {
    this.material = new TlsMaterial(checks);
    this.factory = factory;
    this.context = create();
    this.sides = material.takeSides();
    this.validity = material.validity();
    this.trustsOwnAuthority = material.trustsOwnAuthority();
  }

  Validity validity() {
    return validity;
  }

  T get() {
    return context;
  }

  /** Applies a short function to the context, which isn't replaced meanwhile. */
  <R> R apply(Function<T, R> function) {
    synchronized (inUse) {
      return function.apply(context);
    }
  }

  /** Logs the provider, now and whenever new stores change it. */
  synchronized void logProviders(String newPurpose) {
    purpose = newPurpose;
    for (TlsProvider provider : providers()) {
      LOG.atLevel(provider.isUnwanted() ? Level.WARN : Level.INFO)
          .log("TLS {} uses {}.", newPurpose, provider.description());
    }
  }

  private List<TlsProvider> providers() {
    return sides.stream().map(TlsSide::provider).distinct().toList();
  }

  private T create() throws TlsException {
    try {
      return factory.create(material);
    } catch (TlsException | RuntimeException e) {
      material.takeSides().forEach(TlsSide::close);
      throw e;
    }
  }

  private void replaceBy(T next) {
    List<TlsProvider> formerProviders = providers();
    synchronized (inUse) {
      context = next;
      sides.forEach(TlsSide::close);
      sides = material.takeSides();
      if (isClosed) {
        sides.forEach(TlsSide::close);
      }
    }
    if (purpose != null && !providers().equals(formerProviders)) {
      logProviders(purpose);
      if (!providers().stream()
          .map(TlsProvider::isNative)
          .toList()
          .equals(formerProviders.stream().map(TlsProvider::isNative).toList())) {
        LOG.warn(
            "The reloaded stores have changed the provider of TLS {}. BoringSSL refuses peers with Ed25519 or P-521 keys. While any peer has one, set ssl.sslProvider=JDK and ssl.quorum.sslProvider=JDK on all servers.",
            purpose);
      }
    }
  }

  @Override
  public void close() {
    synchronized (inUse) {
      isClosed = true;
      sides.forEach(TlsSide::close);
    }
  }

  /** Reads the stores' files, and rebuilds the context if their content has changed. */
  synchronized void reloadIfChanged() {
    // One failure proves nothing, because an issuer may write the key before the certificate.
    boolean hadFailed = hasFailed();
    boolean hasChanged = material.reload();
    if (hasChanged || isStale) {
      rebuild(hasChanged);
    }
    validity = new Validity(validity.periods(), hadFailed && hasFailed());
  }

  private boolean hasFailed() {
    return isStale || material.hasFailedStore();
  }

  private void rebuild(boolean hasChanged) {
    try {
      replaceBy(create());
      validity = material.validity();
      isStale = false;
      boolean didTrust = trustsOwnAuthority;
      trustsOwnAuthority = material.trustsOwnAuthority();
      if (didTrust && !trustsOwnAuthority) {
        LOG.warn(
            "The trust store no longer has the CA of the certificate in use. Peers with the same trust store refuse that certificate.");
      }
    } catch (TlsException e) {
      isStale = true;
      if (hasChanged) {
        LOG.warn(
            "Cannot use the reloaded TLS stores: {}. Still using the previous certificates.",
            e.getMessage());
      }
    }
  }
}
