package conclave.report;

import conclave.report.json.SnakeCase;
import java.util.List;

/** The answer to {@code limits}: a member's warnings, with the names that the asker may see. */
@SnakeCase
public record LimitWarnings(List<Warning> warnings) {
  /**
   * @param code the name of a problem's code in the member's report
   */
  public record Warning(String code, String text) {}
}
