package conclave.protocol.tenant;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.protocol.Paths;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One tenant: its clients, its places and its limits.
 *
 * @param logins as {@code scheme:id}
 * @param prefixes of etcd's keys, with {@code \xNN} for bytes that aren't text
 * @param grants the entries that the tools have added to ACLs, and so may remove
 */
public record TenantSpec(
    String name,
    List<String> logins,
    List<String> paths,
    List<String> prefixes,
    Map<TenantLimit, Long> limits,
    List<Grant> grants) {
  /** The parent of the tenants' znodes. */
  public static final String PARENT = "/zookeeper/tenants";

  /** The first path of a tool's connection, which then counts for no tenant's path. */
  public static final String NO_TENANT_PATH = "/conclave-no-tenant";

  /** Precedes the name of one of etcd's users in a login. */
  public static final String ETCD = "etcd:";

  private static final Pattern NAME =
      Pattern.compile("(?=.*[A-Za-z])[A-Za-z0-9][A-Za-z0-9_.-]{0,62}");

  /** Other clients appear under these names. */
  private static final Set<String> RESERVED = Set.of("default", "other", "super");

  private static final Pattern LOGIN =
      Pattern.compile("(sasl|x509|ip|etcd):\\P{Cc}+|digest:[^:\\p{Cc}]*:\\P{Cc}+");
  private static final Pattern PREFIX = Pattern.compile("\\P{Cc}+");

  /** An entry for a login in the ACL of a path. */
  public record Grant(String path, String login) {}

  public TenantSpec {
    logins = List.copyOf(logins);
    paths = List.copyOf(paths);
    prefixes = List.copyOf(prefixes);
    limits = Collections.unmodifiableMap(new TreeMap<>(limits));
    grants = List.copyOf(grants);
  }

  /** Returns a tenant that has nothing. */
  public static TenantSpec empty(String name) {
    return new TenantSpec(name, List.of(), List.of(), List.of(), Map.of(), List.of());
  }

  public TenantSpec withLimits(Map<TenantLimit, Long> other) {
    return new TenantSpec(name, logins, paths, prefixes, other, grants);
  }

  public TenantSpec withGrants(List<Grant> other) {
    return new TenantSpec(name, logins, paths, prefixes, limits, other);
  }

  /** Returns a limit, or &minus;1 for none. */
  public long limit(TenantLimit limit) {
    return limits.getOrDefault(limit, -1L);
  }

  /** Returns the path of the tenant's znode. */
  public String znode() {
    return PARENT + "/" + name;
  }

  /** Returns the tenant that a znode defines, or null for other znodes. */
  public static @Nullable String nameAt(String path) {
    return path.startsWith(PARENT) && path.lastIndexOf('/') == PARENT.length()
        ? Paths.name(path)
        : null;
  }

  /** Returns the first reason why this isn't a valid tenant. */
  public Optional<String> problem() {
    if (!isName(name)) {
      return Optional.of(
          "a name has up to 63 letters, digits, dots, hyphens and underscores, and isn't default, other or super");
    }
    return Stream.of(
            logins.stream().map(TenantSpec::problemOfLogin),
            paths.stream().map(TenantSpec::problemOfPath),
            prefixes.stream()
                .filter(prefix -> !PREFIX.matcher(prefix).matches())
                .map(prefix ->
                    "a prefix must not be empty, and needs \\xNN for a control character"),
            limits.keySet().stream()
                .filter(limit -> limit(limit) < least(limit))
                .map(limit -> limit.key() + " must be at least " + least(limit)))
        .flatMap(problems -> problems.filter(Objects::nonNull))
        .findFirst();
  }

  /** A client must still be able to make the request that corrects its limit. */
  private static long least(TenantLimit limit) {
    return TenantLimit.OF_CLIENTS.contains(limit) ? 1 : 0;
  }

  /** Whether a tenant may have this name. No address, login or path of a client is one. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches() && !RESERVED.contains(text);
  }

  /** Returns the name of a login or a client quota without the hash of a password. */
  public static String withoutHash(String name) {
    return name.startsWith("digest:") ? name.replaceFirst("^(digest:[^:]*:).*", "$1***") : name;
  }

  public static boolean isLogin(String text) {
    return LOGIN.matcher(text).matches();
  }

  private static @Nullable String problemOfLogin(String login) {
    return isLogin(login)
        ? null
        : "the login \"%s\" isn't sasl:NAME, x509:SUBJECT, digest:USER:HASH, ip:ADDRESS or etcd:USER"
            .formatted(login);
  }

  private static @Nullable String problemOfPath(String path) {
    String problem = problemOfTop(path);
    return problem == null ? null : "\"" + path + "\": " + problem;
  }

  /** Returns why a path can't be the top of an application's subtree, or null. */
  public static @Nullable String problemOfTop(String path) {
    return path.equals(Paths.ROOT) || (path + "/").startsWith(Paths.ZOOKEEPER + "/")
        ? "it belongs to the administrator"
        : Paths.problem(path);
  }

  /** Returns the data of the tenant's znode. */
  public byte[] toBytes() {
    List<String> lines = new ArrayList<>();
    logins.forEach(login -> lines.add("login=" + login));
    paths.forEach(path -> lines.add("path=" + path));
    prefixes.forEach(prefix -> lines.add("prefix=" + prefix));
    limits.forEach((limit, value) -> lines.add(limit.key() + "=" + value));
    grants.forEach(grant -> lines.add("granted=" + grant.path + "\t" + grant.login));
    return String.join("\n", lines).getBytes(UTF_8);
  }

  /** Reads the data of a tenant's znode. Skips the lines that this version doesn't know. */
  public static TenantSpec parse(String name, byte @Nullable [] data) {
    return parse(name, data, skipped -> {});
  }

  /** Whether this version enforces all that the data of a tenant's znode says. */
  public static boolean isWellFormed(String name, byte @Nullable [] data) {
    List<String> skipped = new ArrayList<>();
    return parse(name, data, skipped::add).problem().isEmpty() && skipped.isEmpty();
  }

  private static TenantSpec parse(String name, byte @Nullable [] data, Consumer<String> skipped) {
    List<String> logins = new ArrayList<>();
    List<String> paths = new ArrayList<>();
    List<String> prefixes = new ArrayList<>();
    Map<TenantLimit, Long> limits = new TreeMap<>();
    List<Grant> grants = new ArrayList<>();
    for (String line : (data == null ? "" : new String(data, UTF_8)).lines().toList()) {
      String key = line.substring(0, Math.max(0, line.indexOf('=')));
      String value = line.substring(line.indexOf('=') + 1);
      String[] grant = value.split("\t", 2);
      Optional<TenantLimit> limit = TenantLimit.named(key);
      if (key.equals("login")) {
        logins.add(value);
      } else if (key.equals("path")) {
        paths.add(value);
      } else if (key.equals("prefix")) {
        prefixes.add(value);
      } else if (key.equals("granted") && grant.length == 2 && isLogin(grant[1])) {
        grants.add(new Grant(grant[0], grant[1]));
      } else if (limit.isPresent() && value.matches("\\d{1,18}")) {
        limits.put(limit.get(), Long.parseLong(value));
      } else if (!line.isBlank()) {
        skipped.accept(line);
      }
    }
    return new TenantSpec(name, logins, paths, prefixes, limits, grants);
  }
}
