package conclave.cli.common;

import picocli.CommandLine.ITypeConverter;

/** Converts paths as users type them. */
public final class PathText implements ITypeConverter<String> {

  /** Removes trailing slashes, which completion leaves behind. */
  public static String of(String typed) {
    int end = typed.length();
    while (end > 1 && typed.charAt(end - 1) == '/') {
      end--;
    }
    return typed.substring(0, end);
  }

  @Override
  public String convert(String typed) {
    return of(typed);
  }
}
