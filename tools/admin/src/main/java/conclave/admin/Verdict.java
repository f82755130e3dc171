package conclave.admin;

import conclave.report.json.SnakeCase;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Whether an ensemble needs an operator, and why.
 *
 * @param mayFail how many more voters may fail before writes stop; null if that is unknown
 * @param findings the most severe first
 */
public record Verdict(@Nullable Long mayFail, List<Finding> findings) {

  /** How soon an operator must act, in ascending order. */
  public enum Level {
    OK,
    WARNING,
    CRITICAL
  }

  /** The subject of a finding. */
  public enum Kind {
    QUORUM,
    MEMBER,
    LAG,
    DIVERGENCE,
    DISK,
    MEMORY,
    FILES,
    CERTIFICATE,
    SECURITY,
    UNCHECKED,
    SEQUENCE,
    FORECAST,
    LIMIT,
    REFUSAL,
    QUOTA
  }

  /**
   * One reason for the verdict. With the level OK, it is a note, such as what couldn't be checked.
   *
   * @param server null if it concerns the whole ensemble
   */
  public record Finding(Level level, Kind kind, @Nullable String server, String text) {
    private String line() {
      return "  %-9s %s%s\n"
          .formatted(
              level == Level.OK ? "note" : name(level), server == null ? "" : server + ": ", text);
    }
  }

  public Verdict {
    findings = findings.stream().sorted(Comparator.comparing(Finding::level).reversed()).toList();
  }

  /** The level of the most severe finding. */
  public Level level() {
    return findings.isEmpty() ? Level.OK : findings.get(0).level();
  }

  /** Returns a line with the level, and one for each finding. */
  public String text() {
    String spare =
        mayFail == null
            ? ""
            : "; %s %s may fail"
                .formatted(mayFail == 0 ? "no" : mayFail, mayFail > 1 ? "voters" : "voter");
    boolean hasNoSpare = mayFail != null && mayFail == 0 && level() == Level.OK;
    return "Verdict: "
        + name(level())
        + (hasNoSpare ? "; there is no spare server, so one failure stops writes" : spare)
        + ".\n"
        + findings.stream().map(Finding::line).collect(Collectors.joining());
  }

  @SnakeCase
  private record Shown(Level level, @Nullable Long mayFail, List<Finding> findings) {}

  /** Returns the form for JSON. */
  public Record json() {
    return new Shown(level(), mayFail, findings);
  }

  private static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
