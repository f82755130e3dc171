package conclave.server.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Maps Kerberos principals to names ({@code security.auth_to_local}), with rules in Hadoop's
 * syntax, as in ZooKeeper. The first matching rule applies:
 *
 * <pre>
 * RULE:[1:$1@$0](.*@ACME)s/@.*&#47;&#47;    of ann@ACME: ann
 * RULE:[2:$1](zk)                  of zk/host@ACME: zk
 * DEFAULT                          of ann@REALM, where that is the host's own realm: ann
 * </pre>
 *
 * <p>A rule consists of the number of parts before the realm, a format for them ({@code $0} is the
 * realm), a pattern that the result must match, and a replacement in it; a final {@code g} replaces
 * every match.
 */
public final class AuthToLocal {
  static final AuthToLocal DEFAULT = new AuthToLocal(List.of(Rule.OF_OWN_REALM));

  private static final Pattern RULE =
      Pattern.compile(
          "\\s*(?:(DEFAULT)"
              + "|RULE:\\[(\\d{1,2}):([^\\]]*)](?:\\(([^)]*)\\))?(?:s/([^/]*)/([^/]*)/(g)?)?)");

  /** A reference in a format to a part of the principal; malformed without the number. */
  private static final Pattern PART = Pattern.compile("\\$(\\d{1,9})?");

  private static final Pattern NOT_SIMPLE = Pattern.compile("[/@]");

  private final List<Rule> rules;

  /**
   * A rule.
   *
   * @param parts the number of parts before the principal's realm
   * @param format null for the rule {@code DEFAULT}
   * @param fitting null to match everything
   * @param replaced null to replace nothing
   */
  private record Rule(
      int parts,
      @Nullable String format,
      @Nullable Pattern fitting,
      @Nullable Pattern replaced,
      String by,
      boolean everywhere) {
    static final Rule OF_OWN_REALM = new Rule(0, null, null, null, "", false);
  }

  /** Thrown if the rules don't map a principal to a name. */
  public static final class NoName extends Exception {
    private static final long serialVersionUID = 1L;

    NoName(String message) {
      super(message);
    }
  }

  private AuthToLocal(List<Rule> rules) {
    this.rules = rules;
  }

  /**
   * Parses consecutive rules.
   *
   * @throws IllegalArgumentException if a rule is malformed or can never apply; the message says
   *     why
   */
  static AuthToLocal parse(String text) {
    List<Rule> rules = new ArrayList<>();
    String left = text.strip();
    while (!left.isEmpty()) {
      Matcher rule = RULE.matcher(left);
      if (!rule.lookingAt()) {
        throw new IllegalArgumentException("not a rule: " + left);
      }
      try {
        rules.add(rule.group(1) != null ? Rule.OF_OWN_REALM : rule(rule));
      } catch (IndexOutOfBoundsException e) {
        throw new IllegalArgumentException(e.getMessage() + " in " + rule.group().strip(), e);
      }
      left = left.substring(rule.end());
    }
    return new AuthToLocal(List.copyOf(rules));
  }

  private static Rule rule(Matcher text) {
    int parts = Integer.parseInt(text.group(2));
    String format = text.group(3);
    String replaced = text.group(5);
    String by = replaced == null ? "" : text.group(6);
    // A trial run, which detects references to missing parts and groups.
    format(format, Collections.nCopies(parts + 1, ""));
    if (replaced != null) {
      Pattern.compile("|" + replaced).matcher("").replaceFirst(by);
    }
    return new Rule(
        parts,
        format,
        text.group(4) == null ? null : Pattern.compile(text.group(4)),
        replaced == null ? null : Pattern.compile(replaced),
        by,
        text.group(7) != null);
  }

  private static String format(String format, List<String> parts) {
    StringBuilder made = new StringBuilder();
    Matcher next = PART.matcher(format);
    while (next.find()) {
      if (next.group(1) == null) {
        throw new IllegalArgumentException(
            "$ must be followed by the number of a part in " + format);
      }
      int part = Integer.parseInt(next.group(1));
      if (part >= parts.size()) {
        throw new IllegalArgumentException("part $" + part + " doesn't exist in " + format);
      }
      next.appendReplacement(made, Matcher.quoteReplacement(parts.get(part)));
    }
    return next.appendTail(made).toString();
  }

  /**
   * Maps a principal to a name.
   *
   * @param parts the realm, the name, and the host if there is one
   * @param ownRealm the realm of this host
   * @throws NoName if no rule matches, or the result still contains a separator
   */
  public String nameOf(List<String> parts, String ownRealm) throws NoName {
    for (Rule rule : rules) {
      String name = apply(rule, parts, ownRealm);
      if (name != null) {
        if (NOT_SIMPLE.matcher(name).find()) {
          throw new NoName("security.auth_to_local maps " + parts + " to the invalid name " + name);
        }
        return name;
      }
    }
    throw new NoName("no rule of security.auth_to_local matches " + parts);
  }

  private static @Nullable String apply(Rule rule, List<String> parts, String ownRealm) {
    String format = rule.format();
    if (format == null) {
      return parts.get(0).equals(ownRealm) ? parts.get(1) : null;
    }
    if (rule.parts() != parts.size() - 1) {
      return null;
    }
    String made = format(format, parts);
    if (rule.fitting() != null && !rule.fitting().matcher(made).matches()) {
      return null;
    }
    if (rule.replaced() == null) {
      return made;
    }
    Matcher found = rule.replaced().matcher(made);
    return rule.everywhere() ? found.replaceAll(rule.by()) : found.replaceFirst(rule.by());
  }
}
