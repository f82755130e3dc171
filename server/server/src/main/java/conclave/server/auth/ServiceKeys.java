package conclave.server.auth;

import conclave.server.admin.DaemonThreads;
import java.lang.ref.WeakReference;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosKey;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;

/**
 * A principal's keys in memory. Given a keytab, the JDK would look at its file in each login, on an
 * event loop. A replaced keytab takes effect within a second. Thread-safe.
 */
final class ServiceKeys {
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(
          500, TimeUnit.MILLISECONDS, DaemonThreads.onDemand("conclave-kerberos"));

  private final Subject login;
  private final KerberosPrincipal principal;
  private volatile Subject current;

  ServiceKeys(Subject login, KerberosPrincipal principal) {
    this.login = login;
    this.principal = principal;
    this.current = read();
    reloadWhileUsed(new WeakReference<>(this));
  }

  /** A subject with the keys of this principal alone. */
  Subject subject() {
    return current;
  }

  private static void reloadWhileUsed(WeakReference<ServiceKeys> reference) {
    LATER.execute(() -> {
      ServiceKeys keys = reference.get();
      if (keys != null) {
        try {
          keys.current = keys.read();
        } finally {
          reloadWhileUsed(reference);
        }
      }
    });
  }

  private Subject read() {
    Set<KerberosKey> keys = new LinkedHashSet<>(login.getPrivateCredentials(KerberosKey.class));
    keys.removeIf(key -> !key.getPrincipal().equals(principal));
    for (KeyTab keytab : login.getPrivateCredentials(KeyTab.class)) {
      keys.addAll(List.of(keytab.getKeys(principal)));
    }
    return new Subject(true, Set.of(principal), Set.of(), keys);
  }
}
