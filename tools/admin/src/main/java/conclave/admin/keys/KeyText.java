package conclave.admin.keys;

import conclave.keyspace.KeyEscapes;
import conclave.keyspace.KeyRange;

/** Keys as the tools show and read them; see {@link KeyEscapes}. */
public final class KeyText {
  private KeyText() {}

  public static String of(byte[] key) {
    return KeyEscapes.escape(key);
  }

  public static byte[] parse(String text) {
    return KeyEscapes.parse(text);
  }

  /** Returns the range of one key. */
  public static KeyRange key(String text) {
    return KeyRanges.key(parse(text));
  }

  /** Returns the range of all keys that begin with a text. */
  public static KeyRange prefix(String text) {
    return KeyRanges.prefix(parse(text));
  }
}
