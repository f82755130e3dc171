package conclave.launch.secure;

import static conclave.launch.secure.Register.text;
import static conclave.launch.secure.Register.texts;

import conclave.admin.files.PrivateFiles;
import conclave.launch.secure.EnsembleDescription.Standing;
import conclave.protocol.EnsembleMember;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.MembershipText;
import conclave.recipes.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Stores the {@link EnsembleDescription} as {@code authority/hosts.json}. */
record DescriptionFile(Register register) {
  private Path file() {
    return register.directory().resolve("hosts.json");
  }

  /** Version 0.4.0 doesn't write the file, so its members are known by their certificates. */
  EnsembleDescription read() throws IOException {
    Site.Ports ports = register.settings().ports();
    boolean exists = Files.exists(file());
    EnsembleDescription all =
        exists
            ? Register.read(file(), json -> parse(json, ports))
            : EnsembleDescription.empty(Site.Extras.NONE, ports);
    Map<Long, Site> latest = new HashMap<>();
    for (Issued each :
        register.all().stream().sorted(Comparator.comparing(Issued::expiry)).toList()) {
      if (each.kind() == Issued.Kind.MEMBER
          && !each.hosts().isEmpty()
          && all.site(each.name()).isEmpty()) {
        Site site = new Site(each.serverId(), each.name(), each.hosts().get(0), ports, false);
        all = all.with(site, Standing.JOINING);
        if (!each.isRevoked()) {
          latest.put(site.id(), site);
        }
      }
    }
    return exists ? all : all.withOnly(List.copyOf(latest.values()));
  }

  private static EnsembleDescription parse(Map<?, ?> json, Site.Ports ports) {
    EnsembleDescription all =
        new EnsembleDescription(List.of(), Map.of(), members(json), extras(json), ports);
    if (!(json.get("hosts") instanceof List<?> hosts)) {
      throw new IllegalArgumentException("hosts is no list");
    }
    for (Object each : hosts) {
      if (!(each instanceof Map<?, ?> host)) {
        throw new IllegalArgumentException("an entry of hosts is no object");
      }
      all = all.with(site(host), Standing.valueOf(text(host, "standing").toUpperCase(Locale.ROOT)));
    }
    return all;
  }

  private static List<EnsembleMember> members(Map<?, ?> json) {
    try {
      return List.copyOf(
          MembershipText.parse(String.join("\n", texts(json, "members"))).members().values());
    } catch (MalformedRecordException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static Site site(Map<?, ?> json) {
    return new Site(
        Long.parseLong(text(json, "id")),
        text(json, "name"),
        text(json, "host"),
        Register.ports(json),
        Boolean.TRUE.equals(json.get("observer")),
        extras(json));
  }

  private static Site.Extras extras(Map<?, ?> json) {
    return new Site.Extras(texts(json, "altNames"), text(json, "dataDir"));
  }

  void write(EnsembleDescription all) throws IOException {
    Object json =
        Json.object(
            "members",
                all.members().stream()
                    .map(each -> "server." + each.serverId() + "=" + each.text())
                    .toList(),
            "altNames", all.shared().altNames(),
            "dataDir", all.shared().dataDir(),
            "hosts", all.sites().stream().map(site -> fields(site, all)).toList());
    PrivateFiles.replace(file(), Json.pretty(json) + "\n");
  }

  private static Object fields(Site site, EnsembleDescription all) {
    return Json.object(
        "id", site.id(),
        "name", site.name(),
        "host", site.host(),
        "standing", String.valueOf(all.standings().get(site.name())).toLowerCase(Locale.ROOT),
        "observer", site.isObserver(),
        "altNames", site.extras().altNames(),
        "dataDir", site.extras().dataDir(),
        "clientPort", site.ports().client(),
        "quorumPort", site.ports().quorum(),
        "electionPort", site.ports().election(),
        "etcdPort", site.ports().etcd(),
        "adminPort", site.ports().admin());
  }
}
