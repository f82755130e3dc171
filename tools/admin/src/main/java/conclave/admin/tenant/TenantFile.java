package conclave.admin.tenant;

import conclave.admin.keys.KeyText;
import conclave.admin.subtree.SubtreeException;
import conclave.http.YamlMap;
import conclave.http.YamlMap.InvalidException;
import conclave.protocol.Id;
import conclave.protocol.tenant.TenantLimit;
import conclave.protocol.tenant.TenantSpec;
import conclave.report.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;

/** The YAML file that defines tenants. */
public final class TenantFile {
  private TenantFile() {}

  public static List<TenantSpec> read(Path file) throws InvalidException {
    return YamlMap.<List<TenantSpec>, InvalidException>read(file, TenantFile::tenants);
  }

  private static List<TenantSpec> tenants(YamlMap top) throws InvalidException {
    top.has("tenants");
    top.done();
    YamlMap all = top.map("tenants", "a name for each tenant, with its paths and limits");
    List<TenantSpec> tenants = new ArrayList<>();
    for (String name : all.keys()) {
      TenantSpec tenant = tenant(name, all.map(name, ""));
      String problem = tenant.problem().orElse(null);
      if (problem != null) {
        throw all.wrong(name, "is not valid: " + problem);
      }
      for (String login : tenant.logins()) {
        checkSpelling(Logins.idOf(login), all, name);
      }
      tenants.add(tenant);
    }
    return tenants;
  }

  private static TenantSpec tenant(String name, YamlMap map) throws InvalidException {
    TenantSpec tenant =
        new TenantSpec(
            name,
            map.words("logins", List.of()),
            map.words("paths", List.of()),
            map.words("prefixes", List.of()).stream()
                .map(prefix -> KeyText.of(KeyText.parse(prefix)))
                .toList(),
            limits(map.mapOrEmpty("limits")),
            List.of());
    map.done();
    if (tenant.logins().isEmpty() && tenant.paths().isEmpty() && tenant.prefixes().isEmpty()) {
      throw map.wrongHere("needs logins, paths or prefixes");
    }
    if (!map.isList("paths") && tenant.paths().stream().anyMatch(path -> path.contains(", "))) {
      throw map.wrong("paths", "needs brackets around several paths");
    }
    if (tenant.prefixes().stream().anyMatch(prefix -> prefix.endsWith("*"))) {
      throw map.wrong("prefixes", "has no patterns; leave the * out");
    }
    if (tenant.logins().contains(TenantSpec.ETCD + "root")) {
      throw map.wrong("logins", "has etcd:root, which is the administrator");
    }
    for (TenantLimit limit : tenant.limits().keySet()) {
      if (!TenantLimit.OF_CLIENTS.contains(limit)
          && tenant.paths().isEmpty()
          && tenant.prefixes().isEmpty()) {
        throw map.wrongHere("needs paths or prefixes, because " + limit.key() + " counts by place");
      }
    }
    return tenant;
  }

  private static Map<TenantLimit, Long> limits(YamlMap map) throws InvalidException {
    Map<TenantLimit, Long> limits = new EnumMap<>(TenantLimit.class);
    for (TenantLimit limit : TenantLimit.values()) {
      String text = map.text(limit.key(), "", LimitText.expected(limit));
      try {
        if (!text.isEmpty() && !text.equals(LimitText.NONE)) {
          limits.put(limit, LimitText.parse(limit, text));
        }
      } catch (SubtreeException e) {
        throw map.wrong(
            limit.key(), "is \"%s\"; expected %s".formatted(text, LimitText.expected(limit)));
      }
    }
    map.done();
    return limits;
  }

  /** Servers accept these mistakes in an ACL, and no client would ever match them. */
  private static void checkSpelling(Id id, YamlMap all, String name) throws InvalidException {
    if (id.scheme().equals("digest")
        && !id.id().matches("[^:]*:([A-Za-z0-9+/]{22,}==?|[A-Za-z0-9+/]{64})")) {
      throw all.wrong(
          name,
          "has a digest login without a hash. This prints the hash:"
              + " printf USER:PASSWORD | openssl dgst -sha1 -binary | openssl base64");
    }
    if (id.scheme().equals("x509")) {
      String subject;
      try {
        subject = new X500Principal(id.id()).getName();
      } catch (IllegalArgumentException e) {
        subject = "CN=" + id.id();
      }
      if (!subject.equals(id.id())) {
        throw all.wrong(name, "has the login x509:%s; write x509:%s".formatted(id.id(), subject));
      }
    }
  }

  /** Returns the text that {@link #read} turns into these tenants. */
  public static String text(Collection<TenantSpec> tenants) {
    StringBuilder text = new StringBuilder(tenants.isEmpty() ? "tenants: {}\n" : "tenants:\n");
    for (TenantSpec tenant : tenants) {
      text.append("  ").append(tenant.name()).append(":\n");
      appendList(text, "logins", tenant.logins());
      appendList(text, "paths", tenant.paths());
      appendList(text, "prefixes", tenant.prefixes());
      text.append(
          tenant.limits().entrySet().stream()
              .map(it -> it.getKey().key() + ": " + LimitText.exact(it.getKey(), it.getValue()))
              .collect(Collectors.joining(", ", "    limits: {", "}\n")));
    }
    return text.toString();
  }

  private static void appendList(StringBuilder text, String key, List<String> values) {
    if (!values.isEmpty()) {
      // YAML reads JSON's strings.
      text.append(
          values.stream()
              .map(value -> value.matches("[\\w/][\\w/.-]*") ? value : Json.line(value))
              .collect(Collectors.joining(", ", "    " + key + ": [", "]\n")));
    }
  }
}
