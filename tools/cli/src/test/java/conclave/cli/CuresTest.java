package conclave.cli;

import static conclave.harness.Issuer.FAR_FUTURE;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.cli.server.ServerConsole;
import conclave.console.Console;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import conclave.harness.Issuer;
import conclave.report.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows a cure of {@code status --security} word for word, on three members with a console. */
@Tag("slow")
@Timeout(300)
class CuresTest {
  private static final int[] IDS = {1, 2, 3};
  private static final String HASH = "lK75jTNcA+U9vtVEw5vB51mj/w4=";
  private static final String SUPER = "DigestAuthenticationProvider.superDigest=super:HASH";

  /** Members and clients use only TLS, with certificates of the same CA. */
  private static final String ONE_CA =
      "SUPER sslQuorum=true secureClientPort=2281"
          + " ssl.quorum.keyStore.location=MEMBER.pem ssl.quorum.trustStore.location=MEMBERS-CA.pem"
          + " ssl.keyStore.location=MEMBER.pem ssl.trustStore.location=MEMBERS-CA.pem";

  @RegisterExtension final Captured captured = new Captured();
  @TempDir Path dir;
  @AutoClose private ConfiguredMembers members;

  /** Each member replaces the value PORT by a port of its own. */
  private final Map<String, String> settings = new LinkedHashMap<>();

  private final Map<String, Integer> ports = new LinkedHashMap<>();
  private String certificate = "app.pem";
  private boolean usesTls;
  private boolean hasEtcdRoot;

  @BeforeEach
  void issueCertificates() throws Exception {
    Issuer ofMembers = Issuer.root("CN=members", FAR_FUTURE);
    ofMembers.issue(dir.resolve("app-of-one-ca.pem"), "CN=app", FAR_FUTURE, "dns:app.example.com");
    ofMembers.writeTrustStore(dir.resolve("MEMBERS-CA.pem"));
    ofMembers.issue(dir.resolve("MEMBER.pem"), "CN=member", FAR_FUTURE, "ip:127.0.0.1");
    Issuer ofClients = Issuer.root("CN=clients", FAR_FUTURE);
    ofClients.writeTrustStore(dir.resolve("CLIENTS-CA.pem"));
    ofClients.issue(dir.resolve("app.pem"), "CN=app", FAR_FUTURE);
  }

  @ParameterizedTest(name = "{0} {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          quorum port: joins |
          quorum port: joins | sslQuorum=true portUnification=true ssl.quorum.keyStore.location=MEMBER.pem ssl.quorum.trustStore.location=MEMBERS-CA.pem
          quorum port: joins | sslQuorum=true ssl.quorum.clientAuth=none ssl.quorum.keyStore.location=MEMBER.pem ssl.quorum.trustStore.location=MEMBERS-CA.pem
          clientPort: reads |
          secureClientPort: reads | secureClientPort=2281 ssl.clientAuth=none ssl.keyStore.location=MEMBER.pem
          etcdClientPort: reads and changes |
          passwords aren't encrypted | protect.keys=true DigestAuthenticationProvider.superDigest=super:HASH
          admin.serverPort: reads settings |
          console.port: reads |
          only ACLs keep |
          only ACLs keep | DigestAuthenticationProvider.superDigest=super:unknown
          also below closed ones |
          may change /shop |
          skipACL turns | skipACL=yes
          show paths | 4lw.commands.whitelist=*
          any made-up password | enforce.auth.enabled=true enforce.auth.schemes=digest SUPER secureClientPort=2281 ssl.keyStore.location=MEMBER.pem ssl.trustStore.location=CLIENTS-CA.pem
          can resume it | ONE_CA protect.root=true
          share a CA | ONE_CA
          every certificate of the shared CA | ONE_CA ssl.quorum.allowedNames=cn:member
          also listed as a member | ONE_CA ssl.quorum.allowedNames=cn:member ssl.allowedNames=cn:app,cn:member
          lacks the super user | ONE_CA ssl.allowedNames=cn:app X509AuthenticationProvider.superUser=CN=admin
          no certificate can be | ONE_CA X509AuthenticationProvider.identity=cn X509AuthenticationProvider.superUser=CN=admin,O=shop
          one kind of name | ONE_CA ssl.allowedNames=dns:app.example.com
          is no setting | audit.enabel=false
          """)
  void theCureEndsItsFindingAndLocksNobodyOut(String finding, String before) throws Exception {
    members = new ConfiguredMembers(dir);
    set("clientPort=PORT console.port=PORT admin.enableServer=true admin.serverPort=PORT");
    set("clientPortAddress=127.0.0.1 admin.serverAddress=127.0.0.1 etcdClientPort=PORT");
    Optional.ofNullable(before).ifPresent(this::begin);
    for (int id : IDS) {
      configure(id);
    }
    members.serve(IDS);
    run("create /shop");

    String[] cure = cureOf(finding).orElseThrow().split("\\. See ");
    assertThat(cure[1]).startsWith("docs/");
    for (String step : cure[0].split("; then ")) {
      follow(step);
    }

    assertThat(cureOf(finding)).isEmpty();
    assertThat(run("get /shop")).isEmpty();
  }

  private void begin(String situation) {
    if (situation.contains("ONE_CA")) {
      settings.keySet().removeAll(List.of("clientPort", "clientPortAddress"));
      certificate = "app-of-one-ca.pem";
      usesTls = true;
    }
    set(situation.replace("ONE_CA", ONE_CA).replace("SUPER", SUPER));
  }

  private void follow(String step) throws Exception {
    switch (step) {
      case "name the members in ssl.quorum.allowedNames, or give them a CA of their own" ->
          follow("set ssl.quorum.allowedNames=cn:member");
      case "name the clients and the super user in ssl.allowedNames",
          "remove it from ssl.allowedNames if it is a member or a backup, and otherwise from ssl.quorum.allowedNames",
          "write each entry of ssl.allowedNames as cn:NAME" ->
          follow("set ssl.allowedNames=cn:app");
      case "add cn:admin to ssl.allowedNames" -> follow("set ssl.allowedNames=cn:app,cn:admin");
      case "write X509AuthenticationProvider.superUser as CN=NAME, without other attributes" ->
          follow("set X509AuthenticationProvider.superUser=CN=admin");
      case "give each client a certificate or a SASL login" -> usesTls = true;
      case "replace digest by x509 or sasl in enforce.auth.schemes" ->
          follow("set enforce.auth.schemes=x509");
      case "write audit.enable" -> {
        settings.remove("audit.enabel");
        follow("set audit.enable=false");
      }
      case "give each client a certificate and the secureClientPort",
          "give each client a certificate" ->
          usesTls = true;
      case "unless you know the super user's password, set " + SUPER -> follow("set " + SUPER);
      case "run \"setAcl -R PATH SCHEME:ID:cdrw\" as the super user" ->
          run("shell setAcl -R /shop digest:app:" + HASH + ":cdrw");
      case "run \"etcdctl user add root\"" ->
          etcd("user/add", "{'name':'root','password':'secret'}");
      case "run \"etcdctl auth enable\"" -> {
        // etcdctl makes these three calls.
        etcd("role/add", "{'name':'root'}");
        etcd("user/grant", "{'user':'root','role':'root'}");
        etcd("enable", "{}");
        hasEtcdRoot = true;
      }
      default -> {
        if (step.startsWith("set ")) {
          set(step.substring(4).replace(" and ", " "));
          roll();
        } else if (step.startsWith("remove ")) {
          List.of(step.substring(7).split(",")[0].split(" and ")).forEach(settings::remove);
          roll();
        } else {
          // These steps concern other programs.
          assertThat(step).matches("give each .*|start \"conclave console\" .*");
        }
      }
    }
  }

  private void set(String lines) {
    for (String line : lines.split(" ")) {
      String[] setting = line.split("=", 2);
      settings.put(
          setting[0],
          setting[1].endsWith(".pem")
              ? dir.resolve(setting[1]).toString()
              : setting[1].replace("HASH", HASH).replace("2281", "PORT"));
    }
  }

  /** After each restart, all three members must serve again. */
  private void roll() throws Exception {
    for (int id : IDS) {
      members.stop(id);
      configure(id);
      members.serve(id);
    }
  }

  private void configure(int id) throws Exception {
    List<String> lines = new ArrayList<>();
    for (int each : IDS) {
      String end =
          settings.containsKey("clientPort") ? ";127.0.0.1:" + port("clientPort", each) : "";
      lines.add("server." + each + "=" + members.ports(each).peerAddress() + end);
    }
    settings.forEach(
        (name, value) -> lines.add(name + "=" + (value.equals("PORT") ? port(name, id) : value)));
    if (settings.containsKey("secureClientPort")) {
      lines.add("secureClientPortAddress=127.0.0.1");
    }
    members.configure(id, lines.toArray(String[]::new));
  }

  private boolean knowsSuperUser() {
    return settings.containsValue("super:" + HASH);
  }

  private int port(String setting, int id) {
    return ports.computeIfAbsent(setting + id, _ -> FreePorts.next());
  }

  private void etcd(String method, String json) throws Exception {
    var answer =
        Http.at(port("etcdClientPort", 1)).post("/v3/auth/" + method, json.replace('\'', '"'));
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
  }

  private String run(String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    String setting = usesTls ? "secureClientPort" : "clientPort";
    words.add(
        1,
        List.of(1, 2, 3).stream()
            .map(id -> "127.0.0.1:" + port(setting, id))
            .collect(Collectors.joining(",", "--server=", "")));
    words.add(1, "--timeout=30s");
    if (knowsSuperUser()) {
      words.add(1, "--auth=digest:super:secret");
    }
    if (usesTls) {
      words.add(1, "--cacert=" + dir.resolve("MEMBERS-CA.pem"));
      words.add(1, "--cert=" + dir.resolve(certificate));
    }
    captured.reset();
    int exitCode = Main.execute(words.toArray(String[]::new));
    assertThat(exitCode == 0 || command.startsWith("status")).as(captured.err()).isTrue();
    return captured.out().strip();
  }

  /** Also checks that the operator can open the console's page, and finds the same cure there. */
  private Optional<String> cureOf(String finding) throws Exception {
    Optional<String> cure = cureIn(run("status --security --json"), finding);
    if (settings.containsKey("console.port")) {
      try (Console _ = ServerConsole.open(members.server(1))) {
        Http console = Http.at(port("console.port", 1));
        if (knowsSuperUser()) {
          console = console.login("super:secret");
        } else if (hasEtcdRoot) {
          console = console.login("root:secret");
        }
        var page = console.get("/api/v1/security");
        assertThat(page.statusCode()).as(page.body()).isEqualTo(200);
        assertThat(cureIn(page.body(), finding)).isEqualTo(cure);
      }
    }
    return cure;
  }

  private Optional<String> cureIn(String json, String finding) {
    var findings =
        ((List<?>) Json.parseObject(json).get("findings"))
            .stream().map(each -> (Map<?, ?>) each).toList();
    // Members on one host have different secure ports, which no server.N names.
    assertThat(findings)
        .filteredOn(each -> each.get("level").equals("unknown"))
        .allMatch(each -> usesTls && each.get("cure").equals("start and list them"));
    return findings.stream()
        .filter(each -> (each.get("port") + ": " + each.get("text")).contains(finding))
        .map(each -> (String) each.get("cure"))
        .findFirst();
  }
}
