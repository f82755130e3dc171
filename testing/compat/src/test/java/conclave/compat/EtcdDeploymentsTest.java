package conclave.compat;

import conclave.compat.EtcdHosts.Program;
import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Settings like those of real deployments start etcd 3.5 and Conclave alike. */
@Tag("slow")
@Timeout(300)
class EtcdDeploymentsTest {
  private static final String HTTP_MEMBERS =
      "m1=http://127.0.0.1:{p1},m2=http://127.0.0.1:{p2},m3=http://127.0.0.1:{p3}";
  private static final String HTTPS_MEMBERS = HTTP_MEMBERS.replace("http:", "https:");
  private static final String TLS_FLAGS =
      """
      --cert-file=DIR/member.pem --key-file=DIR/member-key.pem --trusted-ca-file=DIR/member.pem
      --peer-cert-file=DIR/member.pem --peer-key-file=DIR/member-key.pem
      --peer-trusted-ca-file=DIR/member.pem
      """;
  private static final String TLS_VARIABLES =
      """
      ETCD_CERT_FILE=DIR/member.pem ETCD_KEY_FILE=DIR/member-key.pem ETCD_CLIENT_CERT_AUTH=true
      ETCD_TRUSTED_CA_FILE=DIR/member.pem ETCD_PEER_CERT_FILE=DIR/member.pem
      ETCD_PEER_KEY_FILE=DIR/member-key.pem ETCD_PEER_TRUSTED_CA_FILE=DIR/member.pem
      ETCD_PEER_CLIENT_CERT_AUTH=True
      ETCD_NAME=m# ETCD_DATA_DIR=DIR/data# ETCD_INITIAL_CLUSTER_STATE=new
      ETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:{c#},https://127.0.0.1:{l#}
      ETCD_ADVERTISE_CLIENT_URLS=https://127.0.0.1:{c#} ETCD_LISTEN_PEER_URLS=https://127.0.0.1:{p#}
      ETCD_INITIAL_ADVERTISE_PEER_URLS=https://127.0.0.1:{p#} ETCD_INITIAL_CLUSTER=\
      """
          + HTTPS_MEMBERS;
  private static final String PLAIN_FLAGS =
      """
      --name m# --data-dir DIR/data# --listen-client-urls http://127.0.0.1:{c#}
      --advertise-client-urls http://127.0.0.1:{c#} --listen-peer-urls http://127.0.0.1:{p#}
      --initial-advertise-peer-urls http://127.0.0.1:{p#}
      """;
  private static final String TLS_CLIENT =
      "--endpoints=https://127.0.0.1:{c#} --cacert=member.pem --cert=member.pem --key=member-key.pem";
  private static final String PLAIN_CLIENT = "--endpoints=http://127.0.0.1:{c#}";

  /**
   * In its texts, # stands for a member's number.
   *
   * @param client the flags of etcdctl
   * @param page that a probe requests; empty if it runs {@code etcdctl endpoint health}
   */
  record Deployment(String name, int members, String words, String client, String page) {
    @Override
    public String toString() {
      return name;
    }
  }

  /** The addresses are on loopback. Without {@code --feature-gates}, which 3.5 lacks. */
  private static final List<Deployment> ALL =
      List.of(
          new Deployment(
              "kubeadm",
              1,
              TLS_FLAGS
                  + """
                  --name=m# --data-dir=DIR/data# --client-cert-auth=true --peer-client-cert-auth=true
                  --listen-client-urls=https://127.0.0.1:{l#},https://127.0.0.1:{c#}
                  --advertise-client-urls=https://127.0.0.1:{c#} --snapshot-count=10000
                  --listen-peer-urls=https://127.0.0.1:{p#} --initial-cluster=m#=https://127.0.0.1:{p#}
                  --initial-advertise-peer-urls=https://127.0.0.1:{p#}
                  --listen-metrics-urls=http://127.0.0.1:{m#} --experimental-initial-corrupt-check=true
                  --experimental-watch-progress-notify-interval=5s
                  """,
              TLS_CLIENT,
              "http://127.0.0.1:{m#}/readyz"),
          new Deployment(
              "Kubespray",
              3,
              TLS_VARIABLES
                  + """
                   ETCD_METRICS=basic ETCD_PROXY=off ETCD_ELECTION_TIMEOUT=5000
                  ETCD_HEARTBEAT_INTERVAL=250 ETCD_AUTO_COMPACTION_RETENTION=8
                  ETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd
                  """,
              TLS_CLIENT,
              ""),
          new Deployment(
              "kubeasz",
              3,
              TLS_FLAGS
                  + """
                  --name=m# --data-dir=DIR/data# --wal-dir= --snapshot-count=50000
                  --listen-client-urls=https://127.0.0.1:{c#},http://127.0.0.1:{l#}
                  --advertise-client-urls=https://127.0.0.1:{c#} --listen-peer-urls=https://127.0.0.1:{p#}
                  --initial-advertise-peer-urls=https://127.0.0.1:{p#} --initial-cluster-state=new
                  --max-request-bytes=10485760 --quota-backend-bytes=8589934592
                  --auto-compaction-retention=1 --auto-compaction-mode=periodic
                  NOTIFY_SOCKET=DIR/notify# --initial-cluster=\
                  """
                  + HTTPS_MEMBERS,
              TLS_CLIENT,
              "http://127.0.0.1:{l#}/health"),
          new Deployment(
              "Patroni's compose file",
              3,
              """
              ETCD_LISTEN_PEER_URLS=http://127.0.0.1:{p#} ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:{c#}
              ETCD_INITIAL_CLUSTER_STATE=new ETCD_INITIAL_CLUSTER_TOKEN=tutorial ETCD_UNSUPPORTED_ARCH=arm64
              --name m# --initial-advertise-peer-urls http://127.0.0.1:{p#}
              -advertise-client-urls http://127.0.0.1:{c#} ETCD_INITIAL_CLUSTER=\
              """
                  + HTTP_MEMBERS,
              PLAIN_CLIENT,
              "http://127.0.0.1:{c#}/version"),
          new Deployment(
              "Autobase",
              3,
              TLS_VARIABLES
                  + """
                   ETCD_ELECTION_TIMEOUT=5000 ETCD_HEARTBEAT_INTERVAL=1000 ETCD_TLS_MIN_VERSION=TLS1.2
                  ETCD_INITIAL_ELECTION_TICK_ADVANCE=false ETCD_AUTO_COMPACTION_RETENTION=1
                  """,
              TLS_CLIENT,
              ""),
          new Deployment(
              "Milvus",
              1,
              """
              ETCD_AUTO_COMPACTION_MODE=revision ETCD_AUTO_COMPACTION_RETENTION=1000
              ETCD_QUOTA_BACKEND_BYTES=4294967296 ETCD_SNAPSHOT_COUNT=50000
              -advertise-client-urls=http://127.0.0.1:{c#} -listen-client-urls http://127.0.0.1:{c#}
              --data-dir DIR/etcd -listen-peer-urls http://127.0.0.1:{p#}
              """,
              PLAIN_CLIENT,
              ""),
          new Deployment(
              "APISIX",
              1,
              """
              ALLOW_NONE_AUTHENTICATION=yes ETCD_ENABLE_V2=true ETCD_DATA_DIR=DIR/bitnami/etcd/data
              ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:{c#} ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:{c#}
              ETCD_LISTEN_PEER_URLS=http://127.0.0.1:{p#}
              """,
              PLAIN_CLIENT,
              "http://127.0.0.1:{c#}/version"),
          new Deployment(
              "Pachyderm",
              1,
              PLAIN_FLAGS
                  + """
                  --initial-cluster=m#=http://127.0.0.1:{p#} --max-txn-ops=10000
                  --max-request-bytes=52428800 --quota-backend-bytes=8589934592
                  """,
              PLAIN_CLIENT,
              "http://127.0.0.1:{c#}/health"),
          new Deployment(
              "Vitastor",
              3,
              PLAIN_FLAGS
                  + """
                  ETCD_MAX_TXN_OPS=100000 ETCD_MAX_REQUEST_BYTES=104857600
                  ETCD_AUTO_COMPACTION_MODE=revision ETCD_AUTO_COMPACTION_RETENTION=10 ETCD_INITIAL_CLUSTER=\
                  """
                  + HTTP_MEMBERS,
              PLAIN_CLIENT,
              ""),
          new Deployment(
              "envtest",
              1,
              """
              --listen-peer-urls=http://localhost:0 --data-dir=DIR/data --unsafe-no-fsync=true
              --advertise-client-urls=http://127.0.0.1:{c#} --listen-client-urls=http://127.0.0.1:{c#}
              """,
              PLAIN_CLIENT,
              "http://127.0.0.1:{c#}/health"),
          new Deployment(
              "Debian's unit",
              1,
              """
              ETCD_NAME=m# ETCD_DATA_DIR=DIR/var/lib/etcd/default NOTIFY_SOCKET=DIR/notify#
              ETCD_LISTEN_CLIENT_URLS=http://localhost:{c#} ETCD_ADVERTISE_CLIENT_URLS=http://localhost:{c#}
              ETCD_LISTEN_PEER_URLS=http://localhost:{p#}
              """,
              PLAIN_CLIENT,
              ""));

  @TempDir Path dir;

  static Stream<Arguments> deployments() {
    return ALL.stream()
        .flatMap(each ->
            Stream.of(Program.ETCD, Program.CONCLAVE).map(program -> Arguments.of(each, program)));
  }

  @ParameterizedTest
  @MethodSource("deployments")
  void startsAndIsHealthy(Deployment deployment, Program program) throws Exception {
    try (EtcdHosts hosts = new EtcdHosts(dir)) {
      hosts.run(
          "openssl",
          """
          req -x509 -newkey rsa:2048 -nodes -subj /CN=member -keyout member-key.pem -out member.pem
          -addext subjectAltName=IP:127.0.0.1 -addext extendedKeyUsage=serverAuth,clientAuth
          """);
      ChildProcess systemd = deployment.words().contains("NOTIFY_SOCKET") ? systemd(hosts) : null;
      for (int member = 1; member <= deployment.members(); member++) {
        hosts.start(program, deployment.words().replace("#", "" + member));
      }

      if (systemd != null) {
        Await.until("READY=1", 90_000, () -> systemd.log().contains("READY=1"));
      }
      for (int member = 1; member <= deployment.members(); member++) {
        String client = deployment.client().replace("#", "" + member);
        hosts.await("etcdctl", client + " endpoint health");
        if (!deployment.page().isEmpty()) {
          hosts.await("curl", "-sf --noproxy * " + deployment.page().replace("#", "" + member));
        }
        hosts.run("etcdctl", client + " put key value");
      }
      String client = deployment.client().replace("#", "1");
      String name = deployment.words().contains("m#") ? "m" + deployment.members() : "default";
      Await.until(
          "the last member has its name",
          () ->
              hosts
                  .run("etcdctl", client + " member list")
                  .contains("started, " + name + ", http"));
      if (deployment.client().equals(TLS_CLIENT)) {
        hosts.fail("etcdctl", client.replaceFirst(" --cert=.*", " --command-timeout=1s get key"));
      }
    }
  }

  /** Prints what the first member sends to its socket. */
  private ChildProcess systemd(EtcdHosts hosts) throws Exception {
    String script =
        "import socket, sys; s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM); s.bind('notify1'); print(s.recv(99))";
    ChildProcess systemd = hosts.start(Command.of("/usr/bin/python3", "-c", script).in(dir));
    Await.until("the socket exists", () -> Files.exists(dir.resolve("notify1")));
    return systemd;
  }
}
