package conclave.admin.tenant;

import conclave.admin.keys.KeyText;
import conclave.protocol.tenant.TenantSpec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Finds the logins, paths and prefixes that would count twice. */
final class Overlaps {
  /**
   * @param key a claim contains the claims whose keys begin with its own
   */
  private record Claim(String key, String text, String tenant) {}

  private Overlaps() {}

  /** Returns a sentence for each overlap. */
  static List<String> among(Collection<TenantSpec> tenants) {
    List<String> found = new ArrayList<>();
    find(tenants, "login", TenantSpec::logins, login -> login + "\n", found);
    find(tenants, "path", TenantSpec::paths, path -> path + "/", found);
    find(
        tenants,
        "prefix",
        TenantSpec::prefixes,
        prefix -> new String(KeyText.parse(prefix), StandardCharsets.ISO_8859_1),
        found);
    return found;
  }

  private static void find(
      Collection<TenantSpec> tenants,
      String kind,
      Function<TenantSpec, List<String>> texts,
      UnaryOperator<String> keyOf,
      List<String> found) {
    UnaryOperator<String> shown = kind.equals("login") ? Logins::shown : text -> text;
    List<Claim> claims =
        tenants.stream()
            .flatMap(tenant ->
                texts.apply(tenant).stream()
                    .map(text -> new Claim(keyOf.apply(text), shown.apply(text), tenant.name())))
            .sorted(Comparator.comparing(Claim::key))
            .toList();
    Claim outer = null;
    for (Claim claim : claims) {
      if (outer != null && claim.key.startsWith(outer.key)) {
        found.add(
            "The %s %s of %s overlaps with %s of %s."
                .formatted(kind, claim.text, claim.tenant, outer.text, outer.tenant));
      } else {
        outer = claim;
      }
    }
  }
}
