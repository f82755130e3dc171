package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Issuer;
import conclave.report.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the cures of {@code status --security} word for word, on members started as etcd. */
@Tag("slow")
class EtcdCuresTest extends EtcdFlagsFixture {
  private static final int[] ALL = {1, 2, 3};
  private static final String PEER_TLS =
      " --peer-cert-file member.pem --peer-key-file member.key --peer-trusted-ca-file ca.pem --peer-client-cert-auth";
  private static final String CLIENT_TLS = " --cert-file member.pem --key-file member.key";

  private final String[] peerSchemes = {"", "http", "http", "http"};
  private List<String> clientSchemes = List.of("http");
  private String usedScheme = "http";
  private String flags = "";
  private boolean hasRoot;

  @BeforeEach
  void issueCertificates() throws Exception {
    Path dir = Path.of(hosts.expand("DIR"));
    Issuer authority = Issuer.root("CN=ca", Issuer.FAR_FUTURE);
    authority.writeTrustStore(dir.resolve("ca.pem"));
    for (String name : List.of("member", "root")) {
      Path both =
          authority.issue(
              dir.resolve(name + ".pem"),
              "CN=" + name,
              Issuer.FAR_FUTURE,
              "ip:127.0.0.11",
              "ip:127.0.0.12",
              "ip:127.0.0.13");
      String[] parts = Files.readString(both).split("(?=-----BEGIN PRIVATE)");
      Files.writeString(both, parts[0]);
      Files.writeString(dir.resolve(name + ".key"), parts[1]);
    }
  }

  @Test
  void openMembersAreClosedByTheirCures() throws Exception {
    found();

    assertThat(followAllCures()).hasSize(3);
  }

  @Test
  void membersWithOneCaAndAPlainPeerUrlAreClosedByTheirCures() throws Exception {
    peerSchemes[1] = peerSchemes[2] = usedScheme = "https";
    clientSchemes = List.of("https");
    flags = PEER_TLS + CLIENT_TLS + " --trusted-ca-file ca.pem --client-cert-auth";
    found();

    assertThat(followAllCures()).hasSize(4);
  }

  private void found() throws Exception {
    initialCluster = "m1=%s,m2=%s,m3=%s".formatted(peerUrl(1), peerUrl(2), peerUrl(3));
    for (int member : ALL) {
      launch(member);
    }
    awaitWrites();
  }

  private List<String> followAllCures() throws Exception {
    List<String> followed = new ArrayList<>();
    for (var cure = firstCure(); cure.isPresent(); cure = firstCure()) {
      assertThat(followed).as("a cure ends its finding").doesNotContain(cure.get());
      followed.add(cure.get());
      String[] parts = cure.get().split("\\. See ");
      assertThat(parts[1]).startsWith("docs/");
      for (String step : parts[0].split("; then ")) {
        follow(step);
        awaitWrites();
      }
    }
    return followed;
  }

  private void follow(String step) throws Exception {
    switch (step) {
      case "give each application a user and a role",
          "restart each \"backup follow\" with --config DATA-DIR/zoo.cfg" -> {}
      case "run \"etcdctl user add root\"" -> etcdctl(1, "user add root:secret");
      case "run \"etcdctl auth enable\"" -> {
        etcdctl(1, "auth enable");
        hasRoot = true;
      }
      case "add --cert-file, --key-file and an https:// client URL" -> {
        clientSchemes = List.of("http", "https");
        roll(CLIENT_TLS);
      }
      case "give each client that URL" -> usedScheme = "https";
      case "remove the http:// client URLs" -> {
        clientSchemes = List.of("https");
        roll("");
      }
      case "add --peer-cert-file, --peer-key-file, --peer-trusted-ca-file and --peer-client-cert-auth" ->
          roll(PEER_TLS);
      case "for one member at a time, run \"etcdctl member update ID --peer-urls=https://HOST:PORT\", and restart it with that URL" -> {
        for (int member : ALL) {
          switchPeerUrl(member);
        }
      }
      case "give that member an https:// URL with \"etcdctl member update\", or remove it" ->
          switchPeerUrl(3);
      case "name the members in --peer-cert-allowed-cn, or give them a CA of their own" ->
          roll(" --peer-cert-allowed-cn member");
      case "name the clients and the super user in --client-cert-allowed-cn" ->
          roll(" --client-cert-allowed-cn root");
      default -> throw new AssertionError("an unknown step: " + step);
    }
  }

  private void switchPeerUrl(int member) throws Exception {
    String line =
        etcdctl(1, "member list")
            .lines()
            .filter(each -> each.contains(" m" + member + ","))
            .findAny()
            .orElseThrow();
    peerSchemes[member] = "https";
    etcdctl(1, "member update %s --peer-urls=%s".formatted(line.split(",")[0], peerUrl(member)));
    restart(member);
  }

  private void roll(String moreFlags) throws Exception {
    flags += moreFlags;
    for (int member : ALL) {
      restart(member);
    }
  }

  private void restart(int member) throws Exception {
    launch(member);
    awaitWrites();
  }

  private void launch(int member) throws Exception {
    String urls =
        String.join(",", clientSchemes.stream().map(it -> clientUrl(it, member)).toList());
    start(
        member,
        peerUrl(member),
        "--listen-client-urls %s --advertise-client-urls %1$s%s".formatted(urls, flags));
  }

  private void awaitWrites() throws Exception {
    for (int member : ALL) {
      etcdctl(member, "put a b");
    }
  }

  private String peerUrl(int member) {
    return url(peerSchemes[member], member);
  }

  private static String clientUrl(String scheme, int member) {
    return "%s://127.0.0.1%d:{%1$s%2$d}".formatted(scheme, member);
  }

  private String tlsOptions(String keyOption) {
    return usedScheme.equals("https")
        ? "--cacert ca.pem --cert root.pem " + keyOption + " root.key"
        : "";
  }

  private String etcdctl(int member, String words) throws Exception {
    return hosts.await(
        "etcdctl",
        "--endpoints %s %s %s %s"
            .formatted(
                clientUrl(usedScheme, member),
                tlsOptions("--key"),
                hasRoot ? "--user root:secret" : "",
                words));
  }

  private Optional<String> firstCure() {
    String report =
        hosts.output(
            "conclave",
            "status --security --json --timeout 30s --server %s %s %s"
                .formatted(
                    clientUrl(usedScheme, 1),
                    tlsOptions("--cert-key"),
                    hasRoot ? "--auth digest:root:secret" : ""));
    return ((List<?>) Json.parseObject(report).get("findings"))
        .stream()
            .map(each -> (Map<?, ?>) each)
            .filter(each -> !each.get("level").equals("ok"))
            .map(each -> (String) each.get("cure"))
            .findFirst();
  }
}
