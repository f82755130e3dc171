package conclave.cli.files;

import conclave.cli.common.AclText;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.DataText;
import conclave.cli.common.ExitCode;
import conclave.protocol.EphemeralOwner;
import conclave.protocol.Txn;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats transactions as one line each, and parses option values. */
final class Texts {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private Texts() {}

  static String time(long epochMs) {
    return TIME.format(Instant.ofEpochMilli(epochMs));
  }

  static String hex(long number) {
    return "0x" + Long.toHexString(number);
  }

  /** Parses a zxid or session id: hexadecimal, with or without 0x. */
  static long number(String option, String text) throws CommandFailure {
    String digits = text.toLowerCase(Locale.ROOT).startsWith("0x") ? text.substring(2) : text;
    try {
      return Long.parseUnsignedLong(digits, 16);
    } catch (NumberFormatException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          option + " must be a hexadecimal number such as 0x100000001, not \"" + text + "\".",
          e);
    }
  }

  /** Returns ZooKeeper's name of the transaction type, such as {@code createSession}. */
  static String type(Txn txn) {
    StringBuilder name = new StringBuilder();
    for (String part : txn.type().name().split("_", -1)) {
      String lower = part.toLowerCase(Locale.ROOT);
      name.append(
          name.isEmpty() ? lower : Character.toUpperCase(lower.charAt(0)) + lower.substring(1));
    }
    return name.toString().replace("setAcl", "setACL").replace("createTtl", "createTTL");
  }

  /** Returns the details of a transaction, which are printed after its type. */
  static String summary(Txn txn, boolean wholeData) {
    if (txn instanceof Txn.Create create) {
      return node(create, wholeData) + (create.ephemeral() ? " ephemeral" : "");
    }
    if (txn instanceof Txn.CreateTtl create) {
      return node(create, wholeData) + " ttl=" + create.ttlMs() + "ms";
    }
    if (txn instanceof Txn.CreateNode create) {
      return node(create, wholeData);
    }
    if (txn instanceof Txn.SetData set) {
      return set.path() + " " + data(set.data(), wholeData) + " version=" + set.version();
    }
    if (txn instanceof Txn.SetAcl set) {
      return set.path() + " " + AclText.text(set.acl()) + " version=" + set.version();
    }
    if (txn instanceof Txn.Check check) {
      return check.path() + " version=" + check.version();
    }
    if (txn instanceof Txn.OfPath named) {
      return named.path();
    }
    if (txn instanceof Txn.Multi multi) {
      return multi.txns().size()
          + " ops: "
          + multi.txns().stream()
              .map(part -> (type(part) + " " + summary(part, wholeData)).strip())
              .collect(Collectors.joining("; "));
    }
    if (txn instanceof Txn.CreateSession session) {
      return "timeout=" + session.timeoutMs() + "ms";
    }
    if (txn instanceof Txn.CloseSession close) {
      List<String> paths = close.paths();
      return paths == null || paths.isEmpty() ? "" : "removes " + String.join(" ", paths);
    }
    return txn instanceof Txn.Error error ? error.error().name() : "";
  }

  private static String node(Txn.CreateNode create, boolean wholeData) {
    return create.path() + " " + data(create.data(), wholeData);
  }

  private static String data(byte @org.jspecify.annotations.Nullable [] data, boolean whole) {
    return whole ? DataText.whole(data) : DataText.summary(data);
  }

  /** Returns the kind of a znode with this owner; {@code persistent} for none. */
  static String kind(long owner) {
    if (owner == 0) {
      return "persistent";
    }
    if (EphemeralOwner.isContainer(owner)) {
      return "container";
    }
    // Session ids of a server with id 255 look like TTLs, but no real session has so low a
    // timestamp.
    return EphemeralOwner.isTtl(owner, true)
        ? "ttl=" + EphemeralOwner.ttlMs(owner) + "ms"
        : "ephemeral=" + hex(owner);
  }

  /** Returns a number with its noun, such as {@code 1 znode} or {@code 2 znodes}. */
  static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }
}
