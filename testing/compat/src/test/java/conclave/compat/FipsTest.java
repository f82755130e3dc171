package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Jvm;
import conclave.protocol.security.PemCertificates;
import conclave.protocol.security.PemKeys;
import java.io.OutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.Provider;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Servers and commands with the providers and the settings of the page on FIPS. */
class FipsTest extends CompanyFixture {
  private static final Path JARS = Path.of("target/fips").toAbsolutePath();
  private static final String PASSWORD = "fourteen bytes";

  @BeforeEach
  void useFips() throws Exception {
    Path security = Files.writeString(home.resolve("java.security"), block("security.provider.1"));
    Path logging = Files.writeString(home.resolve("logging.properties"), block("handlers="));
    // As in bin/conclave, where only init and cert have the ordinary Bouncy Castle.
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(":"))
            .filter(jar -> !jar.contains("/bouncycastle/"))
            .collect(Collectors.joining(":", "", ":" + JARS + "/*"));
    ensemble.program =
        Jvm.shortLived(
            "-Djava.security.properties=" + security,
            "-Djava.util.logging.config.file=" + logging,
            "-cp",
            classPath,
            "conclave.cli.Main");

    Files.writeString(home.resolve("password"), PASSWORD);
    URL[] module = {JARS.resolve("bc-fips.jar").toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(module, ClassLoader.getPlatformClassLoader())) {
      Provider provider =
          (Provider)
              loader
                  .loadClass("org.bouncycastle.jcajce.provider.BouncyCastleFipsProvider")
                  .getConstructor()
                  .newInstance();
      for (String name : List.of("ca", "member", "admin")) {
        convert(name, provider);
      }
    }
    Files.writeString(home.resolve("bcfks.profile"), servers() + block("cacert=ca.bcfks"));
    // The third member keeps its PEM files.
    for (String host : HOSTS.subList(0, 2)) {
      Path file = home.resolve(host + "/zoo.cfg");
      Files.writeString(
          file,
          Files.readString(file)
              .replaceAll(
                  "(.*)\\.location=(.*)\\.pem", "$1.location=$2.bcfks\n$1.password=" + PASSWORD));
    }
  }

  private void convert(String name, Provider provider) throws Exception {
    String pem = Files.readString(home.resolve(name + ".pem"));
    X509Certificate[] chain = PemCertificates.read(pem).toArray(X509Certificate[]::new);
    KeyStore store = KeyStore.getInstance("BCFKS", provider);
    store.load(null, null);
    if (name.equals("ca")) {
      store.setCertificateEntry(name, chain[0]);
    } else {
      store.setKeyEntry(name, PemKeys.read(pem, new char[0]), PASSWORD.toCharArray(), chain);
    }
    try (OutputStream out = Files.newOutputStream(home.resolve(name + ".bcfks"))) {
      store.store(out, PASSWORD.toCharArray());
    }
  }

  private String withBcfks(String command) throws Exception {
    return ensemble.run(0, "conclave " + command + " --profile bcfks.profile");
  }

  private Command.Result etcdctl(String... words) {
    return Command.of(
            "etcdctl",
            "--endpoints=https://127.0.0.1:" + ensemble.etcdPort,
            "--cacert=ca.pem",
            "--cert=admin.pem",
            "--key=admin.pem",
            "--dial-timeout=60s",
            "--command-timeout=60s")
        .with(List.of(words))
        .in(home)
        .withoutVariables("(?i).*_proxy|ETCDCTL_.*")
        .runMerged();
  }

  @Test
  void anEnsembleServesBothApisAndIsRestoredFromItsBackup() throws Exception {
    startAll();
    etcdctl("put", "key", "value").orFail();
    assertThat(etcdctl("user", "add", "root:thirteen byte").expect(1))
        .contains("at least 14 bytes");
    etcdctl("user", "add", "root:" + PASSWORD).orFail();
    etcdctl("auth", "enable").orFail();
    assertThat(etcdctl("--user=root:short", "get", "key").out()).contains("at least 14 bytes");
    assertThat(withBcfks("create --wait 1m /znode data auth::cdrwa")).isEqualTo("/znode\n");
    assertThat(withBcfks("status --security"))
        .contains("its provider of TLS is BCJSSE")
        .endsWith("No data is exposed.\n");

    checkThatEd25519IsNotLoaded();

    withBcfks("backup create --config 127.0.0.1/zoo.cfg repository");
    ensemble.servers.values().forEach(ChildProcess::stop);
    assertThat(ensemble.servers.values())
        .noneMatch(each -> each.log().contains("bouncycastle.jsse"))
        .noneMatch(each -> each.log().contains("uses BoringSSL"))
        .allMatch(
            each -> each.log().contains("uses the JDK, because the JVM has the security provider"));
    restoreOnEmptyDisks();
    startAll();

    assertThat(asAdmin(0, "get --wait 1m /znode")).isEqualToIgnoringNewLines("data");
    assertThat(withBcfks("key get key")).isEqualToIgnoringNewLines("value");
    assertThat(etcdctl("--user=root:" + PASSWORD, "get", "key").orFail()).contains("value");
  }

  @Test
  void aFileThatTheModuleCannotDecryptIsExplained() throws Exception {
    for (String conversion : List.of("pkcs12 -export", "pkcs8 -topk8")) {
      Command.of(
              "openssl",
              List.of(
                  (conversion + " -in admin.pem -passout file:password -out encrypted").split(" ")))
          .in(home)
          .run()
          .orFail();
      assertThat(ensemble.run(2, "conclave ls --profile bcfks.profile --cert encrypted /"))
          .contains("with FIPS a BCFKS store");
    }
  }

  @Test
  void aShortSecretOfS3IsExplained() throws Exception {
    Files.writeString(
        home.resolve("s3"), "[default]\naws_access_key_id=a\naws_secret_access_key=short\n");
    assertThat(
            ensemble.run(
                3,
                "conclave backup list s3://bucket --s3-credentials-file s3 --s3-region a --s3-endpoint http://127.0.0.1:"
                    + FreePorts.next()))
        .contains("at least 10 characters");
  }

  @Test
  void initSaysThatItDoesNotRunWithTheModule() throws Exception {
    ensemble.program =
        Jvm.shortLived(
            "-Djava.security.properties=" + home.resolve("java.security"),
            "-cp",
            System.getProperty("java.class.path") + ":" + JARS + "/*",
            "conclave.cli.Main");
    assertThat(ensemble.run(1, "conclave init --dir new 127.0.0.1"))
        .contains("FIPS")
        .hasLineCount(1);
  }

  private void checkThatEd25519IsNotLoaded() throws Exception {
    String request =
        "req -x509 -newkey ed25519 -nodes -subj /CN=conclave -addext subjectAltName=IP:127.0.0.3 -keyout -";
    Files.writeString(
        home.resolve("member.pem"),
        Command.of("openssl", List.of(request.split(" "))).run().orFail());
    Await.until(
        "the refusal",
        WAIT_MS,
        () -> ensemble.servers.get(HOSTS.get(2)).log().contains("use RSA or ECDSA"));
    issueAll(Duration.ofDays(1));
  }

  private void restoreOnEmptyDisks() throws Exception {
    String token = "";
    for (String host : HOSTS) {
      Path data = home.resolve(host + "/data");
      Path lost = Files.move(data, data.resolveSibling("lost"));
      Files.copy(lost.resolve("myid"), Files.createDirectory(data).resolve("myid"));
      String out =
          ensemble.run(0, "conclave restore repository --config " + host + "/zoo.cfg" + token);
      token = token.isEmpty() ? out.replaceFirst("(?s).*( --token r1-\\S+).*", "$1") : token;
    }
  }
}
