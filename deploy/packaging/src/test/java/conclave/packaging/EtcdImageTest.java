package conclave.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The variant of the image, in place of etcd's own and of Bitnami's. */
@Tag("slow")
@Timeout(600)
class EtcdImageTest {
  private static final String PROBE = "/opt/bitnami/scripts/etcd/healthcheck.sh";
  private static final Map<String, String> OPEN = Map.of("ALLOW_NONE_AUTHENTICATION", "yes");

  @RegisterExtension final Engine engine = new Engine(BuiltImage::forEtcd);

  private Container bitnami(String host, Map<String, String> variables) throws Exception {
    Map<String, Path> mounts =
        Map.of("/bitnami/etcd", engine.volume(host), "/init-snapshot", engine.volume("snapshots"));
    return engine.run(new Container.Spec(host, variables, mounts, List.of()));
  }

  private static void await(Container server, String probe) throws Exception {
    Await.until(
        probe,
        180_000,
        () -> {
          assertThat(server.alive()).as(() -> server.tail(30)).isTrue();
          return server.exec(probe).exitCode() == 0;
        });
  }

  @Test
  void theImageHasTheLicencesOfItsContents() throws Exception {
    LicensesTest.checkImage(BuiltImage.forEtcd(), "etcd-client", "libc6");
    assertThat(BuiltImage.forEtcd().root().resolve("usr/share/doc/linked"))
        .isDirectoryContaining("glob:**/golang-google-grpc");
  }

  @Test
  void theCommandOfMilvusPassesItsProbeInsideTheContainer() throws Exception {
    String command =
        "etcd -advertise-client-urls=http://127.0.0.1:2379 -listen-client-urls http://0.0.0.0:2379 --data-dir /etcd";
    Container server =
        engine.run(
            new Container.Spec(
                "etcd",
                Map.of("ETCD_QUOTA_BACKEND_BYTES", "4294967296", "ETCD_SNAPSHOT_COUNT", "50000"),
                Map.of("/etcd", engine.volume("etcd")),
                List.of(command.split(" "))));

    await(server, "etcdctl endpoint health");

    assertThat(server.exec("/usr/local/bin/etcd --version").orFail())
        .startsWith("etcd Version: 3.5");
    assertThat(server.exec("netstat -ltn").orFail().lines().filter(line -> line.contains("LISTEN")))
        .hasSize(2);
    assertThat(server.stop()).isZero();
  }

  @Test
  void bitnamisVolumeNeedsAChoiceAboutUsers() throws Exception {
    Container server = bitnami("etcd", Map.of());

    assertThat(server.awaitEnd()).isEqualTo(2);
    assertThat(server.log()).contains("ALLOW_NONE_AUTHENTICATION=yes");
  }

  @Test
  void bitnamisServerStartsFromASnapshot() throws Exception {
    Container first = bitnami("first", OPEN);
    await(first, PROBE);
    first.exec("etcdctl put a saved && etcdctl snapshot save /init-snapshot/a.db").orFail();

    Map<String, String> variables = new HashMap<>(OPEN);
    variables.putAll(
        Map.of("ETCD_START_FROM_SNAPSHOT", "yes", "ETCD_INIT_SNAPSHOT_FILENAME", "a.db"));
    Container second = bitnami("second", variables);
    await(second, PROBE);

    assertThat(first.exec("etcdctl --endpoints=second:2379 get a").orFail()).contains("saved");
    assertThat(engine.volume("second").resolve("data/member/zoo.cfg")).exists();
  }

  @Test
  void etcdutlTakesItsOptionsInAnyOrder() throws Exception {
    Container server = bitnami("etcd", OPEN);
    await(server, PROBE);
    String inVolume = "cd /bitnami/etcd && ";
    server.exec(inVolume + "etcdctl put a saved && etcdctl snapshot save a.db").orFail();

    for (String words :
        List.of(
            "snapshot restore a.db --data-dir last --initial-memory-map-size 0 --timeout=5s",
            "--timeout 5s --initial-memory-map-size=0 --data-dir first snapshot restore a.db",
            "snapshot --data-dir=between --skip-hash-check restore a.db",
            "-w table --data-dir snapshot snapshot restore a.db")) {
      server.exec(inVolume + "etcdutl " + words).orFail();
    }

    for (String directory : List.of("last", "first", "between", "snapshot")) {
      assertThat(engine.volume("etcd").resolve(directory + "/member")).isNotEmptyDirectory();
    }
    assertThat(
            server
                .exec(inVolume + "etcdutl --timeout=5s --write-out=table snapshot status a.db")
                .orFail())
        .contains("TOTAL KEYS");
    assertThat(server.exec("etcdutl version").orFail())
        .matches("etcdutl version: 3[.]5[.]\\d+\\sAPI version: 3[.]5\\s*");
    assertThat(server.exec("etcdutl --data-dir first defrag").err()).contains("has only");
  }

  @Test
  void bitnamisEnsembleHasARootPasswordBeforeOtherHostsCanConnect() throws Exception {
    List<Container> servers = new ArrayList<>();
    for (String host : List.of("a", "b", "c")) {
      servers.add(
          bitnami(
              host,
              Map.of(
                  "ETCD_ROOT_PASSWORD",
                  "s3cret",
                  "ETCD_NAME",
                  host,
                  "ETCD_LISTEN_PEER_URLS",
                  "http://0.0.0.0:2380",
                  "ETCD_INITIAL_ADVERTISE_PEER_URLS",
                  "http://" + host + ":2380",
                  "ETCD_ADVERTISE_CLIENT_URLS",
                  "http://" + host + ":2379",
                  "ETCD_INITIAL_CLUSTER",
                  "a=http://a:2380,b=http://b:2380,c=http://c:2380,")));
    }
    for (Container server : servers) {
      await(server, PROBE);
    }

    Container one = servers.get(0);
    // A member restarts once after it has enabled the users.
    String put = "etcdctl --dial-timeout=60s --command-timeout=60s put a b";
    assertThat(one.exec(put + " --endpoints=b:2379").err()).contains("user name is empty");
    one.exec(put + " --endpoints=c:2379 --user=root:s3cret").orFail();
  }
}
