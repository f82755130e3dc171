package conclave.compat;

import static conclave.harness.Issuer.FAR_FUTURE;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Http;
import conclave.harness.Issuer;
import conclave.harness.Jvm;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two applications whose certificates have only alternative names. */
@Tag("slow")
@Timeout(1800)
class EmptySubjectTest {
  private static final List<Acl> AUTH = List.of(new Acl(Acl.ALL, new Id("auth", "")));

  @TempDir private Path home;
  @AutoClose private ManualEnsemble ensemble;
  private Issuer issuer;

  @BeforeEach
  void createKeys() throws Exception {
    ensemble = new ManualEnsemble(home);
    issuer = Issuer.root("CN=ca", FAR_FUTURE);
    issuer.writeTrustStore(home.resolve("ca.pem"));
    issuer.issue(home.resolve("server.pem"), "CN=server", FAR_FUTURE);
    issue("ann", "");
    issue("bob", "");
  }

  private void issue(String name, String subject) throws Exception {
    issuer.issue(home.resolve(name + ".pem"), subject, FAR_FUTURE, "spiffe://example.org/" + name);
    Files.writeString(
        home.resolve(name + ".profile"),
        "server=127.0.0.1:%d\ncacert=ca.pem\ncert=%s.pem\n".formatted(ensemble.clientPort, name));
  }

  private void restart(String... settings) throws Exception {
    ensemble.servers.values().forEach(ChildProcess::stop);
    Files.writeString(
        Files.createDirectories(home.resolve("127.0.0.1")).resolve("zoo.cfg"),
        """
        dataDir=data
        secureClientPort=%d
        secureClientPortAddress=127.0.0.1
        admin.serverPort=%d
        admin.serverAddress=127.0.0.1
        protect.commands=true
        ssl.keyStore.location=server.pem
        ssl.trustStore.location=ca.pem
        %s
        """
            .formatted(ensemble.clientPort, ensemble.adminPort, String.join("\n", settings)));
    ensemble.follow("conclave server 127.0.0.1/zoo.cfg");
    ensemble.awaitServers();
  }

  private RawClient connect(String name) throws Exception {
    return RawClient.on(
            context(name).getSocketFactory().createSocket("127.0.0.1", ensemble.clientPort))
        .withSession();
  }

  private SSLContext context(String name) throws Exception {
    return ensemble.target(name + ".profile").options().tls().context();
  }

  private int createAsAnn(String path) throws Exception {
    try (RawClient ann = connect("ann")) {
      return ann.call(new Request.Create(OpCode.CREATE, path, new byte[0], AUTH, 0, 0)).error();
    }
  }

  private List<String> readers(String path) throws Exception {
    List<String> readers = new ArrayList<>();
    for (String name : List.of("ann", "bob")) {
      try (RawClient client = connect(name)) {
        if (client.call(new Request.GetData(path, false)).error() == 0) {
          readers.add(name);
        }
      }
    }
    return readers;
  }

  private String status(int exitCode) throws Exception {
    return ensemble.run(exitCode, "conclave status --security --profile ann.profile");
  }

  @Test
  void theyAreAdmittedWithoutAnIdentity() throws Exception {
    restart();

    assertThat(createAsAnn("/ann")).isEqualTo(ErrorCode.INVALID_ACL.code());
    assertThat(readers("/")).containsExactly("ann", "bob");
    Await.until(
        "the advice", () -> ensemble.servers.get("127.0.0.1").log().contains("identity=uri"));
  }

  @Test
  void theStepsOfTheManualSeparateExistingAcls() throws Exception {
    String allow = lineOfSteps("allowEmptyName=");
    String byUri = lineOfSteps("identity=uri");
    restart(allow);
    createAsAnn("/ann");
    createAsAnn("/ann/old");
    assertThat(readers("/ann/old")).containsExactly("ann", "bob");
    assertThat(status(1)).contains("x509 with an empty name is in the ACL of /ann");

    restart();
    assertThat(readers("/ann/old")).isEmpty();

    restart(allow);
    assertThat(readers("/ann/old")).containsExactly("ann", "bob");
    assertThat(status(1)).contains("all certificates with an empty name share an identity");

    restart(allow, byUri);
    assertThat(readers("/ann/old")).containsExactly("ann", "bob");
    ensemble.run(0, lineOfSteps("setAcl").strip());
    assertThat(readers("/ann/old")).containsExactly("ann");
    createAsAnn("/ann/meanwhile");

    restart(byUri);
    ensemble.run(0, lineOfSteps("setAcl").strip());
    assertThat(readers("/ann/old")).containsExactly("ann");
    assertThat(readers("/ann/meanwhile")).containsExactly("ann");
    assertThat(status(0)).doesNotContain("empty name");
  }

  /** The lists at etcd's port must find the same user as the calls do. */
  @Test
  void aCommonNameThatIsNoIdentityOpensNoListsAtThePortOfEtcd() throws Exception {
    issue("eve", "CN=root");
    String url = "https://127.0.0.1:" + ensemble.etcdPort;
    String peer = "http://127.0.0.1:" + ensemble.quorumPort;
    List<String> command = Jvm.conclave("-Dzookeeper.X509AuthenticationProvider.identity=uri");
    command.addAll(
        List.of(
            "etcd",
            "--data-dir=data",
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url,
            "--listen-peer-urls=" + peer,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=default=" + peer,
            "--cert-file=server.pem",
            "--key-file=server.pem",
            "--trusted-ca-file=ca.pem",
            "--client-cert-auth"));
    ensemble.start(command);
    Http ann = Http.at(url).tls(context("ann"));
    Await.until("the member serves", 120_000, () -> isHealthy(ann));
    for (String user : List.of("root", "spiffe://example.org/ann")) {
      ann.post("/v3/auth/user/add", "{\"name\":\"%s\",\"password\":\"p\"}".formatted(user));
      ann.post("/v3/auth/user/grant", "{\"user\":\"%s\",\"role\":\"root\"}".formatted(user));
    }
    assertThat(ann.post("/v3/auth/enable", "{}").statusCode()).isEqualTo(200);

    assertThat(Http.at(url).tls(context("eve")).get("/commands/security").statusCode())
        .isEqualTo(403);
    assertThat(ann.get("/commands/security").statusCode()).isEqualTo(200);
  }

  private static boolean isHealthy(Http port) {
    try {
      return port.get("/health").statusCode() == 200;
    } catch (IOException notYet) {
      return false;
    }
  }

  private static String lineOfSteps(String text) throws Exception {
    return ManualEnsemble.line(
        ManualEnsemble.blocks("tls.md", "Certificates with an empty name"), text);
  }
}
