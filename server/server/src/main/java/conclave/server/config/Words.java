package conclave.server.config;

import java.util.SortedSet;

/**
 * The name of {@link FourLetterWordNames} in 0.1.0 and 0.2.0.
 *
 * @deprecated use {@link FourLetterWordNames}
 */
@Deprecated
public final class Words {
  public static final SortedSet<String> ALL = FourLetterWordNames.ALL;
  public static final SortedSet<String> READ_ONLY = FourLetterWordNames.READ_ONLY;

  private Words() {}
}
