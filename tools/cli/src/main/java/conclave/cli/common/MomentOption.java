package conclave.cli.common;

import conclave.admin.text.InvalidTextException;
import conclave.admin.text.Moment;
import java.time.ZoneId;

/** Reads options that take a moment. Names an assumed time zone on standard error. */
public final class MomentOption {
  private MomentOption() {}

  /** Returns a past moment. A time without a zone is local. */
  public static Moment past(String typed) throws CommandFailure {
    try {
      return reported(typed, Moment.parse(typed));
    } catch (InvalidTextException e) {
      throw new CommandFailure(ExitCode.USAGE, e.text(), e);
    }
  }

  /** Returns one end of a range, which may be in the future. A time without a zone is in UTC. */
  public static Moment boundInUtc(String option, String typed) throws CommandFailure {
    try {
      return reported(typed, Moment.parseBound(typed, ZoneId.of("UTC")));
    } catch (InvalidTextException e) {
      throw new CommandFailure(ExitCode.USAGE, option + ": " + e.text(), e);
    }
  }

  private static Moment reported(String typed, Moment moment) {
    if (moment instanceof Moment.AtTime at && at.isZoneAssumed()) {
      System.err.println(
          "\"" + typed.strip() + "\" has no time zone; using " + at.time().getZone() + ".");
    }
    return moment;
  }
}
