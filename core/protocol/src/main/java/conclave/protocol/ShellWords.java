package conclave.protocol;

/** Formats commands that an operator copies from a message. */
public final class ShellWords {
  private ShellWords() {}

  /** Returns the value's text as one word of a POSIX shell. */
  public static String quoted(Object value) {
    String word = value.toString();
    return word.matches("[\\w/.:=@,+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
