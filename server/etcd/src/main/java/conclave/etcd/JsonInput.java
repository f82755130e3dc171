package conclave.etcd;

/** Reads JSON from a text, value by value. */
final class JsonInput {
  /** Values inside of each other, so that a malicious text can't exhaust the stack. */
  private static final int MAX_DEPTH = 100;

  private final String text;
  private int position;
  private int depth;

  JsonInput(String text) {
    this.text = text;
  }

  /** The text isn't JSON, or doesn't fit the message. */
  static final class MalformedJsonException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MalformedJsonException(String message) {
      super(message, null, false, false);
    }
  }

  boolean isAtEnd() {
    while (position < text.length() && " \t\r\n".indexOf(text.charAt(position)) >= 0) {
      position++;
    }
    return position == text.length();
  }

  /** The next character that isn't white space. */
  char peek() {
    if (isAtEnd()) {
      throw new MalformedJsonException("unexpected EOF");
    }
    return text.charAt(position);
  }

  /** Skips a character if it is the next one. */
  boolean skip(char expected) {
    if (peek() != expected) {
      return false;
    }
    position++;
    return true;
  }

  void expect(char expected) {
    if (!skip(expected)) {
      throw new MalformedJsonException(
          "invalid character '" + peek() + "' looking for '" + expected + "'");
    }
  }

  /** Begins an object or array, which may have items until {@code close}. */
  void open(char open) {
    expect(open);
    if (++depth > MAX_DEPTH) {
      throw new MalformedJsonException("exceeded max depth");
    }
  }

  /**
   * Moves to the next item of an object or array.
   *
   * @param isFirst whether no item was read
   * @return false after the last one
   */
  boolean next(char close, boolean isFirst) {
    if (skip(close)) {
      depth--;
      return false;
    }
    if (!isFirst) {
      expect(',');
    }
    return true;
  }

  String string() {
    expect('"');
    StringBuilder value = new StringBuilder();
    while (true) {
      char c = character();
      if (c == '"') {
        return value.toString();
      }
      value.append(c == '\\' ? escaped() : c);
    }
  }

  private char character() {
    if (position == text.length()) {
      throw new MalformedJsonException("unexpected EOF");
    }
    return text.charAt(position++);
  }

  private char escaped() {
    char c = character();
    return switch (c) {
      case '"', '\\', '/' -> c;
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> unicode();
      default -> throw new MalformedJsonException("invalid character '" + c + "' in escape code");
    };
  }

  private char unicode() {
    int value = 0;
    for (int i = 0; i < 4; i++) {
      int digit = Character.digit(character(), 16);
      if (digit < 0) {
        throw new MalformedJsonException("invalid character in \\u escape code");
      }
      value = value << 4 | digit;
    }
    return (char) value;
  }

  /** A number, {@code true}, {@code false} or {@code null} as it is written. */
  String literal() {
    peek();
    int start = position;
    while (position < text.length() && isPartOfLiteral(text.charAt(position))) {
      position++;
    }
    if (position == start) {
      throw new MalformedJsonException(
          "invalid character '" + peek() + "' looking for beginning of value");
    }
    return text.substring(start, position);
  }

  private static boolean isPartOfLiteral(char c) {
    return c >= '0' && c <= '9'
        || c >= 'a' && c <= 'z'
        || c == '-'
        || c == '+'
        || c == '.'
        || c == 'E';
  }

  /** Skips a value of any kind. */
  void skipValue() {
    switch (peek()) {
      case '"' -> string();
      case '[' -> {
        open('[');
        for (boolean isFirst = true; next(']', isFirst); isFirst = false) {
          skipValue();
        }
      }
      case '{' -> {
        open('{');
        for (boolean isFirst = true; next('}', isFirst); isFirst = false) {
          string();
          expect(':');
          skipValue();
        }
      }
      default -> literal();
    }
  }
}
