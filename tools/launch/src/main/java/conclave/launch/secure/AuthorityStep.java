package conclave.launch.secure;

import java.util.Locale;

/** The steps that replace both authorities, in their order. */
public enum AuthorityStep {
  /** Members trust the old and the new authorities. */
  TRUST,
  /** Clients and backups trust both, and have new certificates. */
  CLIENTS,
  /** Members have new certificates. */
  MEMBERS,
  /** All trust only the new authorities. */
  FINISH;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the following step; after the last one, another change begins. */
  public AuthorityStep next() {
    return switch (this) {
      case TRUST -> CLIENTS;
      case CLIENTS -> MEMBERS;
      case MEMBERS -> FINISH;
      case FINISH -> TRUST;
    };
  }
}
