package conclave.launch.etcd;

import conclave.launch.LaunchException;
import conclave.launch.etcd.Flag.Support;
import conclave.protocol.DurationText;
import conclave.server.ExitCode;
import conclave.server.config.EtcdUrl;
import conclave.server.config.Guess;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values of etcd's flags, from the command line and the variables, or from a file. An invalid
 * value is added to the problems and replaced, so that all problems are reported together.
 */
final class Arguments {
  private static final Set<String> TRUE = Set.of("1", "t", "true", "yes", "on");
  private static final Set<String> FALSE = Set.of("0", "f", "false", "no", "off");

  /**
   * @param place the flag, variable or key as the operator has written it
   * @param digits the text, or the digits of a whole number that a file has in another notation
   */
  private record Value(String text, String place, String digits) {
    Value(String text, String place) {
      this(text, place, text);
    }
  }

  private final Map<String, Value> values = new LinkedHashMap<>();
  private final List<String> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /** Reads the arguments by etcd's rules. */
  static Arguments read(List<String> words, Map<String, String> variables) throws LaunchException {
    Arguments arguments = new Arguments();
    arguments.addWords(words);
    String file =
        arguments.isGiven("config-file")
            ? arguments.text("config-file")
            : variables.getOrDefault(Flag.variableFor("config-file"), "");
    if (file.isEmpty()) {
      arguments.addVariables(variables);
    } else {
      arguments.replaceByFile(file);
    }
    arguments.checkSupport();
    arguments.checkGates();
    arguments.check();
    return arguments;
  }

  /** Returns the same values, with separate problems and warnings. */
  Arguments copyOfValues() {
    Arguments copy = new Arguments();
    copy.values.putAll(values);
    return copy;
  }

  private void addWords(List<String> words) {
    for (Iterator<String> rest = words.iterator(); rest.hasNext() && problems.isEmpty(); ) {
      String word = rest.next();
      if (word.equals("--") && !rest.hasNext()) {
        return;
      }
      String[] parts = word.replaceFirst("^--?", "").split("=", 2);
      Flag flag = FlagTable.ALL.find(parts[0]);
      if (!word.startsWith("-")) {
        problems.add(
            "'%s' is not a flag. A boolean takes its value only after =, and there are no subcommands"
                .formatted(word));
      } else if (flag == null) {
        problems.add("--" + parts[0] + " is not a flag of etcd" + guess(parts[0]));
      } else if (parts.length == 2 || flag.isBoolean()) {
        values.put(flag.name(), new Value(parts.length == 2 ? parts[1] : "true", "--" + parts[0]));
      } else if (rest.hasNext()) {
        values.put(flag.name(), new Value(rest.next(), "--" + parts[0]));
      } else {
        problems.add("--" + parts[0] + " needs a value");
      }
    }
  }

  private static String guess(String name) {
    String near = Guess.nearest(name, FlagTable.ALL.flags().stream().map(Flag::name).toList());
    return near == null ? "" : "; did you mean " + near + "?";
  }

  private void addVariables(Map<String, String> variables) {
    List<String> unknown = new ArrayList<>();
    new TreeMap<>(variables)
        .forEach((variable, text) -> {
          if (!variable.startsWith("ETCD_") || text.isEmpty()) {
            return;
          }
          String name = variable.substring(5).toLowerCase(Locale.ROOT).replace('_', '-');
          Flag flag = FlagTable.ALL.find(name);
          if (flag == null || !Flag.variableFor(name).equals(variable)) {
            unknown.add(variable);
            return;
          }
          Value earlier = values.putIfAbsent(flag.name(), new Value(text, variable));
          if (earlier != null) {
            problems.add("%s conflicts with %s; remove one".formatted(variable, earlier.place()));
          }
        });
    unknown.remove("ETCD_UNSUPPORTED_ARCH");
    if (!unknown.isEmpty()) {
      warnings.add("These variables name no flag, and are ignored: " + String.join(", ", unknown));
    }
  }

  private void replaceByFile(String file) throws LaunchException {
    values.keySet().removeIf(name -> flag(name).support() != Support.OWN);
    YamlFile.read(file)
        .forEach((name, value) -> {
          Flag flag = FlagTable.ALL.find(name);
          if (flag == null) {
            warnings.add(file + ": " + name + " names no flag, and is ignored" + guess(name));
          } else {
            values.putIfAbsent(
                flag.name(),
                new Value(value.toString(), file + ": " + name, YamlFile.digits(value)));
          }
        });
  }

  private void checkSupport() {
    List<String> withoutEffect = new ArrayList<>();
    values.forEach((name, value) -> {
      Flag flag = flag(name);
      boolean asksNothing =
          flag.isBoolean()
              ? !isOn(name)
              : value.text().isEmpty() || flag.harmless().contains(value.text());
      if (flag.support() == Support.REFUSED && !asksNothing && hasEffectInEtcd(name)) {
        // The value may be a secret.
        problems.add(value.place() + " is not supported: " + flag.note().replace('`', '"'));
      } else if (asksNothing
          ? FlagTable.NOTICEABLE_IF_OFF.contains(name) && isGiven(name)
          : FlagTable.NOTICEABLE.contains(name)) {
        warnOfNoEffect(value.place(), flag);
      } else if (flag.support() != Support.HONOURED
          && flag.support() != Support.OWN
          && !asksNothing) {
        withoutEffect.add(name);
      }
    });
    if (!withoutEffect.isEmpty()) {
      warnings.add(
          "These flags have no effect in Conclave (docs/reference/commands/etcd.md): "
              + String.join(", ", withoutEffect));
    }
  }

  /** Whether etcd would use a refused flag beside the other flags. */
  private boolean hasEffectInEtcd(String name) {
    return switch (name) {
      case "auto-tls" -> hasClientTls() && !isGiven("cert-file");
      case "peer-auto-tls" ->
          hasScheme("https", "listen-peer-urls", "initial-advertise-peer-urls", "initial-cluster")
              && !isGiven("peer-cert-file");
      case "client-crl-file" -> hasClientTls() && needsCertificates("");
      case "peer-crl-file" -> hasScheme("https", "listen-peer-urls") && needsCertificates("peer-");
      case "host-whitelist" -> hasScheme("http", "listen-client-urls", "listen-client-http-urls");
      default -> true;
    };
  }

  private boolean hasClientTls() {
    return hasScheme(
        "https",
        "listen-client-urls",
        "listen-client-http-urls",
        "listen-metrics-urls",
        "listen-zookeeper-url",
        "listen-console-url");
  }

  private boolean hasScheme(String scheme, String... names) {
    return Stream.of(names)
        .anyMatch(name -> text(name).toLowerCase(Locale.ROOT).contains(scheme + "://"));
  }

  /**
   * Whether a port with TLS demands a certificate.
   *
   * @param prefix {@code peer-}, or empty for clients
   */
  boolean needsCertificates(String prefix) {
    return isOn(prefix + "client-cert-auth") || isGiven(prefix + "trusted-ca-file");
  }

  private void checkGates() {
    for (String gate : list("feature-gates")) {
      String[] parts = gate.split("\\s*=\\s*", 2);
      String name = FlagTable.NOTICEABLE_GATES.get(parts[0]);
      if (name != null && parts.length == 2 && TRUE.contains(parts[1].toLowerCase(Locale.ROOT))) {
        warnOfNoEffect("The feature gate " + parts[0], flag(name));
      }
    }
  }

  private void warnOfNoEffect(String subject, Flag flag) {
    warnings.add(subject + " has no effect: " + flag.note());
  }

  private static Flag flag(String name) {
    return Objects.requireNonNull(FlagTable.ALL.find(name), name);
  }

  boolean isGiven(String name) {
    Value value = values.get(flag(name).name());
    return value != null && !value.text().isEmpty();
  }

  String text(String name) {
    Value value = values.get(name);
    return value != null && isGiven(name) ? value.text() : flag(name).byDefault();
  }

  private String digits(String name) {
    Value value = values.get(name);
    return value != null && isGiven(name) ? value.digits() : flag(name).byDefault();
  }

  boolean isOn(String name) {
    String text = text(name).toLowerCase(Locale.ROOT);
    if (!text.isEmpty() && !TRUE.contains(text) && !FALSE.contains(text)) {
      refuse(name, "use true or false");
    }
    return TRUE.contains(text);
  }

  /** Returns a number of at least {@code least}, in Go's notation. */
  long number(String name, long least) {
    try {
      long number = Long.decode(digits(name).replace("_", ""));
      if (number >= least) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Refused below, like a number that is too small.
    }
    refuse(
        name, least == Long.MIN_VALUE ? "use a whole number" : "use a whole number from " + least);
    return Long.parseLong(flag(name).byDefault());
  }

  /**
   * Returns 0, which means the default, unless the duration is positive. A number without a unit
   * means nanoseconds, which is the only form in etcd's file.
   */
  long durationMs(String name) {
    String text = digits(name);
    try {
      Duration size = DurationText.parseAsEtcd(text.replaceFirst("^[-+]", ""), Duration.ofNanos(1));
      return text.startsWith("-") ? 0 : size.plusNanos(999_999).toMillis();
    } catch (IllegalArgumentException e) {
      refuse(name, "use a duration such as 5s or 1m30s");
      return 0;
    }
  }

  /** The parts between commas, without empty ones. */
  List<String> list(String name) {
    return Stream.of(text(name).split(",", -1))
        .map(String::strip)
        .filter(part -> !part.isEmpty())
        .toList();
  }

  List<EtcdUrl> urls(String name) {
    List<EtcdUrl> urls = list(name).stream().map(EtcdUrl::parse).filter(Objects::nonNull).toList();
    if (urls.size() < list(name).size() || urls.isEmpty() && isGiven(name)) {
      refuse(name, "use " + EtcdUrl.FORM + ", without a path; Unix sockets aren't supported");
    }
    return urls;
  }

  /** Returns an absolute path, or null if the flag isn't given. */
  @Nullable Path path(String name) {
    try {
      return isGiven(name) ? Path.of(text(name)).toAbsolutePath() : null;
    } catch (InvalidPathException e) {
      refuse(name, "use a valid path");
      return null;
    }
  }

  /** The flag as the operator has written it, with its value. */
  String where(String name) {
    Value value = values.get(name);
    return (value == null ? "--" + name : value.place()) + "=" + text(name);
  }

  void refuse(String name, String advice) {
    problems.add(where(name) + " is not allowed: " + advice);
  }

  void problem(String text) {
    problems.add(text);
  }

  void warn(String text) {
    warnings.add(text);
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Throws the problems so far. */
  void check() throws LaunchException {
    if (!problems.isEmpty()) {
      throw new LaunchException(
          ExitCode.BAD_INVOCATION, String.join("\n", problems.stream().distinct().toList()));
    }
  }
}
