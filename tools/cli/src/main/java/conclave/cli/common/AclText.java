package conclave.cli.common;

import conclave.protocol.Acl;
import conclave.protocol.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Parses and prints ACLs in the form {@code scheme:id:cdrwa,scheme:id:r}. */
public final class AclText {
  private static final String LETTERS = "rwcda";

  private AclText() {}

  public static List<Acl> parse(String text) throws CommandFailure {
    List<Acl> acl = new ArrayList<>();
    for (String entry : text.split(",")) {
      acl.add(parseEntry(entry.strip()));
    }
    return acl;
  }

  /** Returns an ACL for a line of output. Any client can put line ends into an id. */
  public static String text(List<Acl> acl) {
    return VisibleText.inLine(exact(acl));
  }

  /** Returns the two lines of zkCli for an entry. Their odd format is that of its Id.toString. */
  public static List<String> zkCliLines(Acl entry) {
    return List.of(
        VisibleText.inLine("'" + entry.id().scheme() + ",'" + entry.id().id()),
        ": " + permissions(entry.perms()));
  }

  /** Returns an ACL in the form that {@link #parse} reads, for JSON. */
  public static String exact(List<Acl> acl) {
    return acl.stream()
        .map(each -> each.id().scheme() + ":" + each.id().id() + ":" + permissions(each.perms()))
        .collect(Collectors.joining(","));
  }

  /** Returns permissions as letters, in ZooKeeper's order. */
  public static String permissions(int perms) {
    StringBuilder letters = new StringBuilder();
    for (char letter : "cdrwa".toCharArray()) {
      if ((perms & 1 << LETTERS.indexOf(letter)) != 0) {
        letters.append(letter);
      }
    }
    return letters.toString();
  }

  /** Parses one entry. The id may contain colons, as in the digest scheme. */
  private static Acl parseEntry(String entry) throws CommandFailure {
    int first = entry.indexOf(':');
    int last = entry.lastIndexOf(':');
    if (first <= 0 || last == first) {
      throw malformed(entry);
    }
    int perms = 0;
    for (char letter : entry.substring(last + 1).toCharArray()) {
      int bit = LETTERS.indexOf(letter);
      if (bit < 0) {
        throw malformed(entry);
      }
      perms |= 1 << bit;
    }
    return new Acl(perms, new Id(entry.substring(0, first), entry.substring(first + 1, last)));
  }

  private static CommandFailure malformed(String entry) {
    return new CommandFailure(
        ExitCode.USAGE,
        "\""
            + entry
            + "\" is not an ACL; use scheme:id:permissions with permissions from cdrwa, as in"
            + " world:anyone:r.");
  }
}
