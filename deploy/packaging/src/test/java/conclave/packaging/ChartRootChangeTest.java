package conclave.packaging;

import static conclave.packaging.Documents.at;
import static conclave.packaging.Documents.list;
import static conclave.packaging.Documents.text;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.FourLetterWord;
import conclave.client.TlsOptions;
import conclave.harness.Await;
import conclave.harness.ChildEnsemble;
import conclave.harness.ChildServer;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Issuer;
import conclave.harness.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Server processes with the files and the security settings of the chart's pods. */
@Tag("full")
@Timeout(600)
class ChartRootChangeTest {
  private static final String VALUES =
      "--set secure.enabled=true,tls.caBundle.configMap=company,tls.caBundle.key=bundle.pem"
          + ",@existingSecret=own,@members={conclave},@administrator=ops,@clients={solr}"
              .replace("@", "secure.companyCa.");

  @TempDir Path dir;
  @AutoClose private ChildEnsemble<ChildServer> ensemble;
  private final Map<Integer, Integer> tlsPorts =
      Map.of(1, FreePorts.next(), 2, FreePorts.next(), 3, FreePorts.next());
  private Object pod;

  @Test
  void theRootChangesWithoutARefusedClient() throws Exception {
    // When cert-manager renews a CA, the name stays and the key changes.
    Issuer oldRoot = Issuer.root("CN=company", Issuer.FAR_FUTURE);
    Issuer newRoot = Issuer.root("CN=company", Issuer.FAR_FUTURE);
    Path both = Files.writeString(dir.resolve("both.pem"), pem(oldRoot) + pem(newRoot));
    TlsOptions oldClient = client(oldRoot, both, "old.pem");
    TlsOptions newClient = client(newRoot, both, "new.pem");
    pod = at(RenderedChart.with(VALUES).object("StatefulSet", "conclave"), "spec.template.spec");
    ensemble = ChildEnsemble.in(dir, 3);
    for (int id : ensemble.ids()) {
      mount(id, secret(oldRoot), pem(oldRoot));
      start(id);
    }
    ensemble.awaitAllServing();
    assertThat(serves(1, newClient)).isFalse();

    for (int id : ensemble.ids()) {
      mount(id, secret(oldRoot), pem(oldRoot) + pem(newRoot));
    }
    for (int id : ensemble.ids()) {
      awaitWhileServing(() -> serves(id, newClient), oldClient);
    }

    Path onlyNew = Files.writeString(dir.resolve("only-new.pem"), pem(newRoot));
    TlsOptions finalClient = TlsOptions.fromPem(onlyNew, dir.resolve("new.pem"));
    Map<String, String> renewed = secret(newRoot);
    for (int id : ensemble.ids()) {
      mount(id, renewed, pem(oldRoot) + pem(newRoot));
      awaitWhileServing(() -> serves(id, finalClient), oldClient, newClient);
    }

    for (int id : ensemble.ids()) {
      mount(id, renewed, pem(newRoot));
    }
    for (int id : ensemble.ids()) {
      awaitWhileServing(() -> !serves(id, oldClient), finalClient);
    }

    // An election needs new connections between the members.
    ensemble.server(ensemble.leader()).kill();
    ensemble.awaitServing();
    assertThat(serves(ensemble.leader(), finalClient)).isTrue();
  }

  /** Each check opens new connections to all members, and none may be refused. */
  private void awaitWhileServing(Callable<Boolean> condition, TlsOptions... clients)
      throws Exception {
    Await.until(
        "the new files apply",
        120_000,
        () -> {
          boolean isDone = condition.call();
          for (TlsOptions client : clients) {
            assertThat(ensemble.ids()).allMatch(id -> serves(id, client));
          }
          return isDone;
        });
  }

  private boolean serves(int id, TlsOptions client) {
    try {
      return FourLetterWord.ask("127.0.0.1", tlsPorts.get(id), client, "srvr", 60_000)
          .contains("Mode: ");
    } catch (IOException refused) {
      return false;
    }
  }

  private void start(int id) throws IOException {
    Command server = Command.of(Jvm.conclave("-Xmx96m")).with("server");
    for (Object variable : list(pod, "containers.0.env")) {
      String name = text(variable, "name");
      if (name.matches("CONCLAVE_(SSL_(?!ETCD)|PORT_UNIFICATION|CLIENT_CERT|X509|PROTECT).*")) {
        server = server.variable(name, text(variable, "value").replace("/tls/", volume(id) + "/"));
      }
    }
    ensemble.start(
        id,
        server,
        List.of(
            "initLimit=30",
            "syncLimit=15",
            "admin.enableServer=false",
            "secureClientPortAddress=127.0.0.1",
            "secureClientPort=" + tlsPorts.get(id)));
  }

  private Path volume(int id) {
    return dir.resolve("tls" + id);
  }

  /** Replaces all files of the pod's volume at once, as a kubelet does. */
  private void mount(int id, Map<String, String> secret, String bundle) throws IOException {
    Map<String, Map<String, String>> objects =
        Map.of("secret/own", secret, "configMap/company", Map.of("bundle.pem", bundle));
    Path files = Files.createTempDirectory(dir, "files");
    Object volume =
        list(pod, "volumes").stream()
            .filter(each -> text(each, "name").equals("tls"))
            .findFirst()
            .orElseThrow();
    for (Object source : list(volume, "projected.sources")) {
      String kind = at(source, "secret") == null ? "configMap" : "secret";
      Map<String, String> entries = objects.get(kind + "/" + text(source, kind + ".name"));
      for (Object item : list(source, kind + ".items")) {
        Files.writeString(files.resolve(text(item, "path")), entries.get(text(item, "key")));
      }
    }
    Files.move(Files.createSymbolicLink(dir.resolve("link"), files), volume(id), ATOMIC_MOVE);
  }

  private Map<String, String> secret(Issuer root) throws Exception {
    String all =
        Files.readString(root.issue(dir.resolve("member.pem"), "CN=conclave", Issuer.FAR_FUTURE));
    String key = all.replaceAll("(?s)-----BEGIN CERTIFICATE.*?END CERTIFICATE-----", "");
    String chain = all.replaceAll("(?s)-----BEGIN PRIVATE KEY.*?END PRIVATE KEY-----", "");
    return Map.of("tls.key", key, "tls.crt", chain, "ca.crt", pem(root));
  }

  private TlsOptions client(Issuer root, Path trusted, String file) throws Exception {
    return TlsOptions.fromPem(trusted, root.issue(dir.resolve(file), "CN=solr", Issuer.FAR_FUTURE));
  }

  private String pem(Issuer root) throws IOException {
    return Files.readString(root.writeTrustStore(dir.resolve("root.pem")));
  }
}
