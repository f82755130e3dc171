package conclave.server.auth;

import conclave.server.config.ServerConfig.Store;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys and the trusted certificates of one TLS context. A store is loaded when it is first
 * asked for, and reloaded independently of the others. Not thread-safe.
 */
final class TlsMaterial {
  private static final Logger LOG = LoggerFactory.getLogger(TlsMaterial.class);

  private final RenewalChecks checks;
  private final Map<Store, ReloadedStore<KeyStore>> trustStores = new HashMap<>();
  private final Map<Store, ReloadedStore<OwnKeys>> keyStores = new HashMap<>();
  private final List<TlsSide> newSides = new ArrayList<>();

  TlsMaterial(RenewalChecks checks) {
    this.checks = checks;
  }

  /** Records a side that was built from these stores, and returns it. */
  TlsSide track(TlsSide side) {
    newSides.add(side);
    return side;
  }

  /** Returns the sides that were built since the last call. The caller must close them. */
  List<TlsSide> takeSides() {
    List<TlsSide> sides = List.copyOf(newSides);
    newSides.clear();
    return sides;
  }

  /** Returns null for a store without a location. */
  @Nullable KeyStore trusted(Store store) throws TlsException {
    Path location = store.location();
    if (location == null) {
      return null;
    }
    ReloadedStore<KeyStore> loaded = trustStores.get(store);
    if (loaded == null) {
      loaded =
          new ReloadedStore<>(
              store, warnings -> Stores.loadTrusted(store, location), (current, next) -> {});
      trustStores.put(store, loaded);
    }
    return loaded.content();
  }

  OwnKeys keys(Store store) throws TlsException {
    ReloadedStore<OwnKeys> loaded = keyStores.get(store);
    if (loaded == null) {
      loaded =
          new ReloadedStore<>(
              store,
              warnings -> OwnKeys.load(store, warnings),
              (current, next) -> checkRenewal(store, current, next));
      keyStores.put(store, loaded);
    }
    return loaded.content();
  }

  private void checkRenewal(Store store, OwnKeys current, OwnKeys next) throws TlsException {
    Store authorities = checks.authorities();
    KeyStore trusted = authorities == null ? null : trusted(authorities);
    String objection =
        checks.objection(
            store,
            current,
            next,
            trusted == null ? null : TlsContext.offlineTrust(trusted),
            Instant.now());
    if (objection != null) {
      throw new TlsException(store.place() + ": " + objection);
    }
    List<String> lost = checks.lostHosts(store, current, next);
    if (!lost.isEmpty()) {
      LOG.warn(
          "{}: the new certificate is no longer for {}, so clients can't connect by these names.",
          store.place(),
          String.join(", ", lost));
    }
  }

  /** Returns the dates of the loaded key stores, and of their trusted CAs. */
  Validity validity() {
    return keyStores.values().stream()
        .map(ReloadedStore::content)
        .map(keys -> authorityOf(keys).map(keys.validity()::followedBy).orElseGet(keys::validity))
        .reduce(Validity.NONE, Validity::and);
  }

  /**
   * Returns the longest-lived trusted CA of a key store. Java ignores its expiry, but Go and
   * OpenSSL don't.
   */
  private Optional<X509Certificate> authorityOf(OwnKeys keys) {
    List<X509Certificate> own = keys.chains().stream().flatMap(List::stream).toList();
    return trustStores.values().stream()
        .flatMap(store -> Stores.certificates(store.content()).stream())
        .filter(trusted -> Authorities.anyAccepts(List.of(trusted), own))
        .max(Comparator.comparing(X509Certificate::getNotAfter));
  }

  boolean trustsOwnAuthority() {
    return keyStores.values().stream().anyMatch(keys -> authorityOf(keys.content()).isPresent());
  }

  boolean hasFailedStore() {
    return Stream.concat(trustStores.values().stream(), keyStores.values().stream())
        .anyMatch(ReloadedStore::hasFailed);
  }

  /** Loads the stores whose files have changed, and returns whether any was replaced. */
  boolean reload() {
    boolean hasChanged = false;
    // Trust stores come first, because a new certificate may need a new authority.
    for (ReloadedStore<?> store : trustStores.values()) {
      hasChanged |= store.reload();
    }
    for (ReloadedStore<?> store : keyStores.values()) {
      hasChanged |= store.reload();
    }
    return hasChanged;
  }
}
