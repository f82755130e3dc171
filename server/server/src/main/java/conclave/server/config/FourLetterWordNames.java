package conclave.server.config;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** The names of the four-letter words. */
public final class FourLetterWordNames {

  /** The words that the whitelist {@code *} enables. */
  public static final SortedSet<String> ALL =
      Collections.unmodifiableSortedSet(
          new TreeSet<>(
              List.of(
                  "conf", "cons", "crst", "dirs", "dump", "envi", "gtmk", "hash", "isro", "mntr",
                  "ruok", "srst", "srvr", "stat", "stmk", "wchc", "wchp", "wchs")));

  /** The words that ZooKeeper lacks. They are enabled with {@code srvr}. */
  public static final Set<String> ADDED = Set.of("ensm", "ftfl", "secu");

  /** The words that show paths, whatever the ACLs are. */
  public static final List<String> WITH_PATHS = List.of("dump", "wchc", "wchp");

  /** The words that change nothing on the server. */
  public static final SortedSet<String> READ_ONLY = readOnly();

  private FourLetterWordNames() {}

  private static SortedSet<String> readOnly() {
    SortedSet<String> words = new TreeSet<>(ALL);
    words.removeAll(List.of("crst", "srst", "stmk"));
    return Collections.unmodifiableSortedSet(words);
  }
}
