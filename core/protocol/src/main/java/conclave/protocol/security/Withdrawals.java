package conclave.protocol.security;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The certificates and passwords that every port refuses. The ensemble has the list as the text of
 * the znode {@link #PATH}, and the operator's folder as a file.
 *
 * @param certificates by common name, whatever the issuer is
 * @param passwords as digests, in the form {@code user:hash}
 */
public record Withdrawals(SortedMap<String, Entry> certificates, SortedSet<String> passwords) {
  public static final String PATH = "/zookeeper/withdrawn";
  public static final Withdrawals NONE = new Withdrawals(new TreeMap<>(), new TreeSet<>());

  /**
   * The withdrawal of a name's certificates.
   *
   * @param firstValid the generation from which its certificates are valid again
   * @param isReplaced whether that generation has been issued
   * @param successor the application that has taken its place in the ACLs; empty for none
   */
  public record Entry(int firstValid, boolean isReplaced, String successor) {}

  public Withdrawals {
    certificates = Collections.unmodifiableSortedMap(new TreeMap<>(certificates));
    passwords = Collections.unmodifiableSortedSet(new TreeSet<>(passwords));
  }

  public static Withdrawals ofCertificate(String name, Entry entry) {
    return new Withdrawals(new TreeMap<>(Map.of(name, entry)), new TreeSet<>());
  }

  public static Withdrawals ofPassword(String digest) {
    return new Withdrawals(new TreeMap<>(), new TreeSet<>(Set.of(digest)));
  }

  public boolean isEmpty() {
    return certificates.isEmpty() && passwords.isEmpty();
  }

  /** Returns the generation from which the certificates of a name are valid. */
  public int firstValid(String name) {
    Entry entry = certificates.get(name);
    return entry == null ? 0 : entry.firstValid;
  }

  /** Returns the union. It refuses all that either refuses; of equal entries, the later counts. */
  public Withdrawals with(Withdrawals later) {
    SortedMap<String, Entry> names = new TreeMap<>(certificates);
    later.certificates.forEach((name, entry) ->
        names.merge(name, entry, (old, next) -> old.firstValid > next.firstValid ? old : next));
    SortedSet<String> digests = new TreeSet<>(passwords);
    digests.addAll(later.passwords);
    return new Withdrawals(names, digests);
  }

  /** Returns what this list refuses, and the other one doesn't. */
  public Withdrawals beyond(Withdrawals other) {
    SortedMap<String, Entry> names = new TreeMap<>(certificates);
    names
        .entrySet()
        .removeIf(each -> each.getValue().firstValid <= other.firstValid(each.getKey()));
    SortedSet<String> digests = new TreeSet<>(passwords);
    digests.removeAll(other.passwords);
    return new Withdrawals(names, digests);
  }

  /** Returns a line for each entry, whose fields tabs separate. */
  public String text() {
    StringBuilder text = new StringBuilder();
    certificates.forEach((name, entry) -> {
      String state = entry.isReplaced ? "replaced" : "ended";
      String line =
          String.join("\t", "certificate", name, "" + entry.firstValid, state, entry.successor);
      text.append(line.strip()).append('\n');
    });
    passwords.forEach(digest -> text.append("password\t").append(digest).append('\n'));
    return text.toString();
  }

  /** Reads the result of {@link #text}. It skips other lines, which a later version may add. */
  public static Withdrawals parse(String text) {
    SortedMap<String, Entry> names = new TreeMap<>();
    SortedSet<String> digests = new TreeSet<>();
    for (String line : text.replace("\ufeff", "").lines().toList()) {
      String[] fields = line.strip().split("\t", -1);
      if (fields.length >= 4 && fields[0].equals("certificate") && fields[2].matches("\\d{1,9}")) {
        names.put(
            fields[1],
            new Entry(
                Integer.parseInt(fields[2]),
                fields[3].equals("replaced"),
                fields.length > 4 ? fields[4] : ""));
      } else if (fields.length >= 2 && fields[0].equals("password")) {
        digests.add(fields[1]);
      }
    }
    return new Withdrawals(names, digests);
  }
}
