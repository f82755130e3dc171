package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.console.ConsoleCommand;
import conclave.cli.console.Consoles;
import conclave.client.TlsOptions;
import conclave.console.Console;
import conclave.console.web.Fields;
import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import conclave.harness.Issuer;
import conclave.harness.Jvm;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ConsoleCommandTest {
  private static final Pattern URL = Pattern.compile("console +(https?://127.0.0.1:\\d+/)\\S*\n");
  private static final char[] PASSWORD = "password".toCharArray();

  @TempDir Path home;
  private Http https;
  private String api;
  private String login = "anonymous";

  private static Console open(String... arguments) throws CommandFailure {
    return CommandLine.populateCommand(new ConsoleCommand(), arguments).open();
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:1/app, chroot",
    "--origin=ops.example 127.0.0.1:1, use URLs",
    "--etcd=localhost:1 127.0.0.1:1, is not a URL",
    "'--admin=http://127.0.0.1:1 127.0.0.1:1,127.0.0.1:2', one URL for each",
    "--key-store=missing.pem 127.0.0.1:1, missing.pem",
    "--client-names=cn:a 127.0.0.1:1, needs --client-ca",
    "--client-ca=ca.pem 127.0.0.1:1, console.ssl"
  })
  void wrongArgumentsAreExplained(String arguments, String message) {
    assertThatThrownBy(() -> open(("--port=0 " + arguments).split(" ")).close())
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            CommandFailure.class,
            failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.USAGE));
  }

  @Test
  void aPortInUseIsNamed() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      assertThatThrownBy(() -> open("--port=" + taken.getLocalPort(), "127.0.0.1:1"))
          .hasMessageContaining("--port");
    }
  }

  @Test
  @Tag("full")
  void theManualsScriptsRunAgainstAServerWithoutAFile() throws Exception {
    int port = FreePorts.next();
    try (ChildProcess server =
        start(
            "-Dconclave.log.level=WARN",
            "server",
            "--listen=127.0.0.1",
            "--port=" + port,
            "--etcd-port=off",
            "--data=" + home.resolve("data"))) {
      Path tenants =
          Files.writeString(home.resolve("t.yaml"), "tenants: {billing: {paths: [/billing]}}");
      assertThat(Main.execute("tenant", "apply", "--server=127.0.0.1:" + port, tenants.toString()))
          .isZero();
      String scripts =
          Pattern.compile("(?s)```sh\n(.*?)```")
              .matcher(Files.readString(Path.of("../../docs/develop/http-api.md")))
              .results()
              .map(block -> block.group(1))
              .collect(Collectors.joining());
      assertThat(
              run(
                  "sh",
                  "-ec",
                  "export no_proxy=127.0.0.1 api="
                      + api
                      + "\n"
                      + scripts
                      + "curl -fsS $api/history/app/url"))
          .contains("/app/job-0", "\"operation\":\"set-data\"")
          .containsPattern("locked with fencing token \\d+");
      assertThat(server.log()).contains("operation=acquireLock");
      assertThat(server.stop()).isZero();
    }
  }

  @Test
  @Tag("full")
  void theServersCertificateGivesVisitorsNoRights() throws Exception {
    Path store = keyStore();
    int etcdPort = FreePorts.next();
    Path jaas =
        Files.writeString(
            home.resolve("jaas.conf"),
            "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_bob=\"b\"; };");
    Path config =
        Files.writeString(
            home.resolve("zoo.cfg"),
            """
            dataDir=%1$s/data
            secureClientPort=0
            secureClientPortAddress=127.0.0.1
            etcdClientPort=%3$s
            sslEtcd=true
            console.port=0
            console.ssl=true
            console.needClientAuth=true
            ssl.keyStore.location=%2$s
            ssl.keyStore.password=password
            ssl.trustStore.location=%1$s/root.pem
            X509AuthenticationProvider.superUser=CN=root
            authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
            fips-mode=false
            """
                .formatted(home, store, etcdPort));
    try (ChildProcess server =
        start("-Djava.security.auth.login.config=" + jaas, "server", config.toString())) {
      trust(TlsOptions.fromStores(store, PASSWORD, null, null));
      assertThatThrownBy(() -> call("GET", "/info", "")).isInstanceOf(IOException.class);
      TlsOptions tls = TlsOptions.fromStores(store, PASSWORD, store, PASSWORD);
      trust(tls);
      assertThat(call("POST", "/znodes/cert?acl=x509:CN%3Droot:cdrwa", "")).contains("mzxid");
      assertThat(call("GET", "/znodes/cert", "")).contains("forbidden");
      String account = "{\"scheme\":\"sasl\",\"user\":\"bob\",\"password\":\"%s\"}";
      assertThat(call("POST", "/login", account.formatted("wrong"))).contains("unauthenticated");
      login = Fields.parse(call("POST", "/login", account.formatted("b"))).text("token");
      assertThat(call("PUT", "/znodes/cert", "")).contains("forbidden");
      call("POST", "/znodes/bobs?acl=auth::cdrwa", "");
      assertThat(call("GET", "/acls/bobs", "")).contains("\"bob\"").doesNotContain("x509");

      assertThat(call("GET", "/keys", "")).contains("names");
      RawEtcd etcd = new RawEtcd(Consoles.endpoint("127.0.0.1", etcdPort, "", tls));
      etcd.call("auth/user/add", "name", "root", "password", "r");
      etcd.call("auth/user/grant", "user", "root", "role", "root");
      etcd.call("auth/enable");
      assertThat(call("GET", "/keys", "")).contains("unauthenticated");
    }
  }

  @Test
  @Tag("full")
  void theCommandServesHttpsUntilASignal() throws Exception {
    Path store = keyStore();
    Path password = Files.writeString(home.resolve("password"), "password\r\n");
    trust(TlsOptions.fromStores(store, PASSWORD, null, null));
    try (TestServer server = TestServer.start();
        ChildProcess console =
            start(
                "-Dconclave.log.level=WARN",
                "console",
                "--port=0",
                "--admin=off",
                "--read-only",
                "--key-store=" + store,
                "--password-file=" + password,
                server.connectString())) {
      assertThat(call("GET", "/children/", "")).contains("zookeeper");
      assertThat(call("POST", "/znodes/a", "")).contains("read-only");
      assertThat(console.stop()).isZero();
    }
  }

  @Test
  @Tag("full")
  void aListLimitsTheVisitorsOfACa() throws Exception {
    Issuer ca = Issuer.root("CN=ca", Issuer.FAR_FUTURE);
    Path trusted = ca.writeTrustStore(home.resolve("ca.pem"));
    Path ann = ca.issue(home.resolve("ann.pem"), "CN=ann", Issuer.FAR_FUTURE);
    Path other = ca.issue(home.resolve("other.pem"), "CN=other", Issuer.FAR_FUTURE);
    try (TestServer server = TestServer.start();
        Console console =
            open(
                "--port=0",
                "--admin=off",
                "--key-store=" + ann,
                "--client-ca=" + trusted,
                "--client-names=cn:ann",
                server.connectString())) {
      Command curl =
          Command.of(
              "curl",
              "-fs",
              "--noproxy",
              "*",
              "--cacert",
              trusted,
              console.url() + "api/v1/children/");
      assertThat(curl.with("--cert", ann).run().orFail()).contains("zookeeper");
      assertThat(curl.with("--cert", other).succeeds()).isFalse();
    }
  }

  private ChildProcess start(String flag, String... arguments) throws Exception {
    List<String> command = Jvm.conclave("-Xmx256m", "-Dzookeeper.admin.enableServer=false", flag);
    ChildProcess process = Command.of(command, arguments).start(home.resolve("process.log"));
    Await.until(
        "the console's URL", 120_000, () -> !process.alive() || URL.matcher(process.log()).find());
    Matcher url = URL.matcher(process.log());
    assertThat(url.find()).as(process.log()).isTrue();
    api = url.group(1) + "api/v1";
    return process;
  }

  private Path keyStore() throws Exception {
    Path store = home.resolve("root.p12");
    run(
        System.getProperty("java.home") + "/bin/keytool",
        "-genkeypair",
        "-keyalg",
        "EC",
        "-dname",
        "CN=root",
        "-ext",
        "san=ip:127.0.0.1",
        "-storepass",
        "password",
        "-keystore",
        store.toString());
    byte[] certificate =
        KeyStore.getInstance(store.toFile(), PASSWORD).getCertificate("mykey").getEncoded();
    Files.write(
        home.resolve("root.pem"),
        List.of(
            "-----BEGIN CERTIFICATE-----",
            Base64.getMimeEncoder().encodeToString(certificate),
            "-----END CERTIFICATE-----"));
    return store;
  }

  private static String run(String... words) {
    return Command.of(List.of(words)).runMerged().orFail();
  }

  private void trust(TlsOptions tls) {
    https = Http.at("").tls(tls.context()).version(HttpClient.Version.HTTP_2);
  }

  private String call(String method, String target, String body) throws Exception {
    return https.header("Conclave-Login", login).send(method, api + target, body).body();
  }
}
