package conclave.launch.etcd;

import static conclave.launch.etcd.Flag.Support.HONOURED;
import static conclave.launch.etcd.Flag.Support.OWN;
import static conclave.launch.etcd.Flag.Support.REFUSED;
import static conclave.launch.etcd.Flag.Support.WITHOUT_EFFECT;

import conclave.server.config.EtcdFlag;
import conclave.server.config.Setting;
import conclave.server.config.Settings;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The flags of etcd 3.5 to 3.7, for the parser, the help and the manual. A name that ends in {@code
 * ?} is a boolean.
 */
final class FlagTable {
  /** Each version of etcd has other flags with this prefix, so all accept it. */
  static final String EXPERIMENTAL = "experimental-";

  /** Clients can notice that these flags have no effect, so each gets a warning of its own. */
  static final Set<String> NOTICEABLE =
      Set.of(
          "enable-lease-checkpoint",
          "enable-lease-checkpoint-persist",
          "grpc-keepalive-interval",
          "grpc-keepalive-timeout",
          "cors",
          "enable-v2",
          "enable-v2v3");

  /** The same holds for these if they are false. */
  static final Set<String> NOTICEABLE_IF_OFF =
      Set.of("strict-reconfig-check", "enable-grpc-gateway");

  /** The feature gates by which etcd 3.6 replaces such flags. */
  static final Map<String, String> NOTICEABLE_GATES =
      Map.of(
          "LeaseCheckpoint",
          "enable-lease-checkpoint",
          "LeaseCheckpointPersist",
          "enable-lease-checkpoint-persist");

  static final FlagTable ALL = new FlagTable();

  private final Map<String, Flag> flags = new LinkedHashMap<>();

  private FlagTable() {
    addMember();
    addTls();
    addOwn();
    addWithoutEffect();
    addRefused();
  }

  private void addMember() {
    honour("config-file", "", "a YAML file, which replaces etcd's other flags and variables");
    honour("name", "default", "the member's name");
    honour("data-dir", "", "its folder `member` is `dataDir`; by default `NAME.etcd`");
    honour("wal-dir", "", "`dataLogDir`");
    honour("listen-client-urls", "http://localhost:2379", "ports for clients");
    honour("listen-client-http-urls", "", "further ports for clients, also with gRPC");
    honour("advertise-client-urls", "", "URLs in the member list; by default the first port");
    honour("listen-metrics-urls", "", "ports for probes and metrics");
    honour("listen-peer-urls", "http://localhost:2380", "ports for the other members");
    honour("initial-advertise-peer-urls", "http://localhost:2380", "this member's peer URLs");
    honour("initial-cluster", "", "`NAME=URL` of all members; by default only this one");
    honour("initial-cluster-state", "new", "`existing` joins after `etcdctl member add`");
    honour(
        "initial-cluster-token",
        "etcd-cluster",
        "must be the same on the members of a new ensemble");
    honour("force-new-cluster?", "false", "recovers with this member alone, once");
    honour("election-timeout", "1000", "`leaderTimeoutMs`");
    honour(
        "quota-backend-bytes", "0", "storage limit for keys; 0 is 2 GiB, or what the heap allows");
    for (Setting<?> setting : Settings.all()) {
      EtcdFlag flag = setting.etcdFlag();
      if (flag != null) {
        honour(flag.name(), flag.byDefault(), "`" + setting.name() + "`");
      }
    }
    honour("log-level", "info", "`debug`, `info`, `warn` or `error`");
    honour("log-format", "json", "`json` or `console`");
    honour("unsafe-no-fsync?", "false", "`forceSync=no`");
  }

  private void addTls() {
    honour("cert-file", "", "the certificate for clients, in PEM");
    honour("key-file", "", "its private key");
    honour("trusted-ca-file", "", "clients need a certificate of these CAs");
    honour("client-cert-auth?", "false", "clients need a certificate, which names their user");
    honour("client-cert-allowed-hostname", "", "it must be valid for one of these hosts");
    honour("peer-cert-file", "", "the certificate for members, in PEM");
    honour("peer-key-file", "", "its private key");
    honour("peer-client-cert-file", "", "another certificate for connections to members");
    honour("peer-client-key-file", "", "its private key");
    honour("peer-trusted-ca-file", "", "members need a certificate of these CAs");
    honour("peer-client-cert-auth?", "false", "members need a certificate");
    honour("peer-skip-client-san-verification?", "false", "it needn't name the connecting host");
    honour("peer-cert-allowed-cn", "", "it needs one of these common names");
    honour("peer-cert-allowed-hostname", "", "or it must be valid for one of these hosts");
    honour("cipher-suites", "", "for TLS 1.2");
    honour("tls-min-version", "TLS1.2", "`TLS1.2` or `TLS1.3`");
    honour("tls-max-version", "TLS1.3", "the same");
  }

  private void addOwn() {
    add("print-config?", OWN, "false", Set.of(), "prints the equal `zoo.cfg`, and exits");
    add(
        "move-layout",
        OWN,
        "",
        Set.of(),
        "moves the files to `member` or `flat` (0.4.0), and exits");
    add(
        "client-cert-allowed-cn",
        OWN,
        "",
        Set.of(),
        "clients need one of these common names; etcd has this only in its YAML file");
    add("listen-zookeeper-url", OWN, "", Set.of(), "opens a port for ZooKeeper's clients");
    add("listen-console-url", OWN, "", Set.of(), "opens the web console");
  }

  private void addWithoutEffect() {
    accept(
        "a server manages its files itself",
        "snapshot-count max-snapshots max-wals snapshot-catchup-entries snapshot-catch-up-entries");
    accept(
        "keys are in memory, not in a database file",
        "backend-bbolt-freelist-type backend-batch-interval backend-batch-limit"
            + " compaction-batch-limit compaction-sleep-interval memory-mlock?"
            + " bootstrap-defrag-threshold-megabytes stop-grpc-service-on-defrag?"
            + " txn-mode-write-with-shared-buffer?");
    accept(
        "elections have their own timing",
        "heartbeat-interval initial-election-tick-advance? pre-vote? raft-read-timeout"
            + " raft-write-timeout wait-cluster-ready-timeout");
    accept(
        "members always make such checks",
        "strict-reconfig-check? initial-corrupt-check? corrupt-check-time"
            + " compact-hash-check-enabled? compact-hash-check-time");
    accept(
        "each election and each restart of the ensemble renews all leases to their full time to live",
        "enable-lease-checkpoint? enable-lease-checkpoint-persist?");
    accept(
        "the server sends no pings, so clients must ping to keep an idle connection open",
        "grpc-keepalive-interval grpc-keepalive-timeout");
    accept(
        "connections have fixed settings",
        "socket-reuse-port? socket-reuse-address? set-member-localaddr?");
    accept(
        "JSON is always served with the same checks, but never to browsers",
        "enable-grpc-gateway? client-cert-file client-key-file cors");
    accept(
        "the log goes to standard error",
        "logger log-outputs enable-log-rotation? log-rotation-config-json"
            + " warning-unary-request-duration");
    accept(
        "there is one set of metrics, without traces",
        "metrics enable-pprof? enable-distributed-tracing? distributed-tracing-address"
            + " distributed-tracing-service-name distributed-tracing-instance-id"
            + " distributed-tracing-sampling-rate");
    accept("there is no v2 API", "enable-v2? enable-v2v3 v2-deprecation");
    accept("there is no such limit or feature", "max-learners downgrade-check-time feature-gates");
    accept(
        "they belong to a refused flag",
        "self-signed-cert-validity proxy-failure-wait proxy-refresh-interval proxy-dial-timeout"
            + " proxy-write-timeout proxy-read-timeout discovery-fallback discovery-proxy"
            + " discovery-srv-name discovery-dial-timeout discovery-request-timeout"
            + " discovery-keepalive-time discovery-keepalive-timeout discovery-insecure-transport?"
            + " discovery-insecure-skip-tls-verify? discovery-cert discovery-key discovery-cacert"
            + " discovery-user discovery-password");
  }

  private void addRefused() {
    refuse(
        "list the members in `--initial-cluster`",
        "discovery discovery-srv discovery-token discovery-endpoints");
    refuse("use certificates of your own CA", "auto-tls? peer-auto-tls?");
    refuse(
        "list the permitted names, or replace the CA, to revoke a certificate",
        "client-crl-file peer-crl-file");
    refuse("remove it: tokens are signed, and valid on all members", "auth-token", "simple");
    refuse("remove it: send `hashedPassword` to choose a cost", "bcrypt-cost", "10");
    refuse("use TLS, or a firewall", "host-whitelist", "*");
    refuse("let clients connect to the members", "proxy", "off");
  }

  private void honour(String name, String byDefault, String effect) {
    add(name, HONOURED, byDefault, Set.of(), effect);
  }

  private void accept(String why, String names) {
    for (String name : names.split(" ", -1)) {
      add(name, WITHOUT_EFFECT, "", Set.of(), why);
    }
  }

  private void refuse(String advice, String names, String... harmless) {
    for (String name : names.split(" ", -1)) {
      add(name, REFUSED, "", Set.of(harmless), advice);
    }
  }

  private void add(
      String name, Flag.Support support, String byDefault, Set<String> harmless, String note) {
    String plain = name.replace("?", "");
    flags.put(plain, new Flag(plain, name.endsWith("?"), support, byDefault, harmless, note));
  }

  @Nullable Flag find(String name) {
    return flags.get(name.startsWith(EXPERIMENTAL) ? name.substring(EXPERIMENTAL.length()) : name);
  }

  Collection<Flag> flags() {
    return Collections.unmodifiableCollection(flags.values());
  }
}
