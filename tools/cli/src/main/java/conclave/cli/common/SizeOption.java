package conclave.cli.common;

import conclave.admin.text.InvalidTextException;
import conclave.admin.text.Sizes;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts options that take a size to bytes. */
public class SizeOption implements ITypeConverter<Long> {
  private final long bareUnitBytes;

  /** A bare number means bytes. */
  public SizeOption() {
    this(1);
  }

  private SizeOption(long bareUnitBytes) {
    this.bareUnitBytes = bareUnitBytes;
  }

  /** A bare number means MiB. */
  public static final class MiB extends SizeOption {
    public MiB() {
      super(1 << 20);
    }
  }

  @Override
  public Long convert(String text) {
    try {
      return Sizes.parse(text, bareUnitBytes);
    } catch (InvalidTextException e) {
      throw new TypeConversionException(e.text());
    }
  }
}
