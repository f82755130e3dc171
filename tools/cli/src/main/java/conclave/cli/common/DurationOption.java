package conclave.cli.common;

import conclave.admin.text.Durations;
import conclave.admin.text.InvalidTextException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts options that take a duration. The subclasses differ in the unit of a bare number. */
public class DurationOption implements ITypeConverter<Duration> {
  private final @Nullable Duration bareUnit;

  /** For an option that requires a unit. */
  public DurationOption() {
    this(null);
  }

  private DurationOption(@Nullable Duration bareUnit) {
    this.bareUnit = bareUnit;
  }

  /** A bare number means milliseconds. */
  public static final class Millis extends DurationOption {
    public Millis() {
      super(Duration.ofMillis(1));
    }
  }

  /** A bare number means seconds. */
  public static final class Seconds extends DurationOption {
    public Seconds() {
      super(Duration.ofSeconds(1));
    }
  }

  /** A bare number means minutes. */
  public static final class Minutes extends DurationOption {
    public Minutes() {
      super(Duration.ofMinutes(1));
    }
  }

  @Override
  public Duration convert(String text) {
    try {
      return Durations.parse(text, bareUnit);
    } catch (InvalidTextException e) {
      throw new TypeConversionException(e.text());
    }
  }
}
