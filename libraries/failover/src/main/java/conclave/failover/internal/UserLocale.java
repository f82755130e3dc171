package conclave.failover.internal;

import java.util.Map;

/** Gives a program the user's own {@code LC_ALL}, which {@code bin/conclave} replaces for Java. */
public final class UserLocale {
  /** Holds {@code LC_ALL=VALUE}, or is empty if the user hasn't set that variable. */
  private static final String SAVED = "CONCLAVE_USER_LOCALE";

  private UserLocale() {}

  /** Changes the builder's environment, and returns the builder. */
  public static ProcessBuilder restore(ProcessBuilder builder) {
    Map<String, String> environment = builder.environment();
    String saved = environment.remove(SAVED);
    if (saved == null) {
      return builder;
    }
    environment.remove("LC_ALL");
    if (!saved.isEmpty()) {
      environment.put("LC_ALL", saved.substring(saved.indexOf('=') + 1));
    }
    return builder;
  }
}
