package conclave.state;

import org.jspecify.annotations.Nullable;

/**
 * Ids of scheme {@code ip}: an IPv4 or IPv6 address, or a range {@code address/bits}. An IPv4
 * address and its IPv4-mapped form are different addresses, as in ZooKeeper.
 */
public final class IpRange {

  private static final int V6_GROUPS = 8;
  private static final int MAX_HEX_DIGITS = 4;

  private final byte[] address;
  private final int prefixBits;

  private IpRange(byte[] address, int prefixBits) {
    this.address = address;
    this.prefixBits = prefixBits;
  }

  public static boolean isValid(String range) {
    return of(range) != null;
  }

  public static boolean matches(String range, String address) {
    IpRange wanted = of(range);
    IpRange found = address.indexOf('/') < 0 ? of(address) : null;
    return wanted != null && found != null && wanted.contains(found);
  }

  /** Parses an address or a range; null if it is malformed. */
  public static @Nullable IpRange of(String range) {
    byte[] address = parse(addressOf(range));
    if (address == null) {
      return null;
    }
    int slash = range.indexOf('/');
    int all = 8 * address.length;
    int bits = slash < 0 ? all : number(range.substring(slash + 1), 10);
    return bits >= 0 && bits <= all ? new IpRange(address, bits) : null;
  }

  /** The number of significant leading bits. */
  public int prefixBits() {
    return prefixBits;
  }

  public boolean contains(IpRange single) {
    if (address.length != single.address.length) {
      return false;
    }
    for (int i = 0; i < address.length; i++) {
      int mask = 0xff00 >> Math.clamp(prefixBits - 8 * i, 0, 8) & 0xff;
      if (((address[i] ^ single.address[i]) & mask) != 0) {
        return false;
      }
    }
    return true;
  }

  private static String addressOf(String range) {
    int slash = range.indexOf('/');
    return slash < 0 ? range : range.substring(0, slash);
  }

  private static byte @Nullable [] parse(String address) {
    if (address.indexOf(':') >= 0) {
      return parseV6(address);
    }
    return parseV4(address);
  }

  private static byte @Nullable [] parseV4(String address) {
    String[] parts = address.split("\\.", -1);
    if (parts.length != 4) {
      return null;
    }
    byte[] bytes = new byte[4];
    for (int i = 0; i < 4; i++) {
      int value = number(parts[i], 10);
      if (value < 0 || value > 255) {
        return null;
      }
      bytes[i] = (byte) value;
    }
    return bytes;
  }

  private static byte @Nullable [] parseV6(String address) {
    String[] halves = address.split("::", -1);
    if (halves.length > 2) {
      return null;
    }
    String[] head = groups(halves[0]);
    String[] tail = halves.length == 2 ? groups(halves[1]) : new String[0];
    boolean complete =
        halves.length == 1 ? head.length == V6_GROUPS : head.length + tail.length < V6_GROUPS;
    byte[] bytes = new byte[2 * V6_GROUPS];
    boolean wellFormed =
        complete && put(head, bytes, 0) && put(tail, bytes, bytes.length - 2 * tail.length);
    return wellFormed ? bytes : null;
  }

  private static String[] groups(String half) {
    return half.isEmpty() ? new String[0] : half.split(":", -1);
  }

  private static boolean put(String[] groups, byte[] bytes, int offset) {
    int at = offset;
    for (String group : groups) {
      if (group.length() > MAX_HEX_DIGITS || !isNumber(group, 16)) {
        return false;
      }
      int value = Integer.parseInt(group, 16);
      bytes[at++] = (byte) (value >> 8);
      bytes[at++] = (byte) value;
    }
    return true;
  }

  /** Parses a non-negative number; -1 if it is malformed. */
  private static int number(String text, int radix) {
    return isNumber(text, radix) ? Integer.parseInt(text, radix) : -1;
  }

  /** Whether {@link Integer#parseInt} accepts it. That includes signs, as in ZooKeeper. */
  private static boolean isNumber(String text, int radix) {
    try {
      Integer.parseInt(text, radix);
      return true;
    } catch (NumberFormatException e) {
      return false;
    }
  }
}
