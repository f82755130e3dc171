package conclave.console.format;

import java.util.Comparator;

/** The orders of names in a list. Only equal names compare as equal, so a name is a cursor. */
public enum NameOrder implements Comparator<String> {
  LEXICAL,
  /** Compares runs of digits as numbers of any length: {@code n2} precedes {@code n10}. */
  NATURAL;

  @Override
  public int compare(String left, String right) {
    int order = this == NATURAL ? byNumbers(left, right) : 0;
    return order != 0 ? order : left.compareTo(right);
  }

  private static int byNumbers(String left, String right) {
    int l = 0;
    int r = 0;
    while (l < left.length() && r < right.length()) {
      int length = 1;
      if (isDigit(left, l) && isDigit(right, r)) {
        l = afterZeros(left, l);
        r = afterZeros(right, r);
        length = digits(left, l);
        if (length != digits(right, r)) {
          return length - digits(right, r);
        }
      }
      for (int end = l + length; l < end; l++, r++) {
        if (left.charAt(l) != right.charAt(r)) {
          return left.charAt(l) - right.charAt(r);
        }
      }
    }
    return (left.length() - l) - (right.length() - r);
  }

  private static int afterZeros(String text, int from) {
    int index = from;
    while (text.charAt(index) == '0' && isDigit(text, index + 1)) {
      index++;
    }
    return index;
  }

  private static int digits(String text, int from) {
    int count = 0;
    while (isDigit(text, from + count)) {
      count++;
    }
    return count;
  }

  private static boolean isDigit(String text, int index) {
    return index < text.length() && text.charAt(index) >= '0' && text.charAt(index) <= '9';
  }
}
