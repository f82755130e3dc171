package conclave.server.exposure;

import static conclave.report.PortFinding.Level.EXPOSED;
import static conclave.report.PortFinding.Level.OK;
import static conclave.report.PortFinding.Level.WARNING;

import conclave.protocol.HostPort;
import conclave.report.PortFinding;
import conclave.server.config.EtcdListener;
import conclave.server.config.EtcdMember;
import conclave.server.config.PlainMembers;
import conclave.server.config.Protection;
import conclave.server.config.ServerConfig;
import conclave.server.config.ServerConfig.EnsembleServer;
import conclave.server.config.ServerConfig.Listener;
import conclave.server.config.TlsPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Says for each port of a server what a client without credentials can do there. */
final class PortExposure {
  /** Unlike digest and ip, these schemes refuse a client that the operator doesn't know. */
  private static final Set<String> PROVING_SCHEMES = Set.of("sasl", "x509");

  private static final String JMX = "com.sun.management.jmxremote.";

  /** A judgement without its port. */
  private record Access(PortFinding.Level level, String text, String cure, boolean givesSessions) {
    Access(PortFinding.Level level, String text, String cure) {
      this(level, text, cure, false);
    }

    static Access closed(String text) {
      return new Access(OK, text, "");
    }
  }

  private final ServerFacts facts;
  private final ServerConfig config;
  private final Protection protection;
  private final Cures cures;
  private final List<PortFinding> findings = new ArrayList<>();

  PortExposure(ServerFacts facts) {
    this.facts = facts;
    config = facts.config();
    protection = config.security().protection();
    cures = new Cures(config);
  }

  List<PortFinding> all() {
    ServerConfig.Ports ports = config.ports();
    ServerFacts.Bound bound = facts.bound();
    add("clientPort", host(ports.client()), bound.client(), plainClients());
    add("secureClientPort", host(ports.secureClient()), bound.secureClient(), secureClients());
    add("etcdClientPort", bound.etcdHost(), bound.etcd(), etcd(ports.etcd().tls()));
    for (EtcdListener other : ports.etcd().otherListeners()) {
      add("etcdClientUrls", other.address().host(), other.address().port(), etcd(other.tls()));
    }
    addPortsForMembers();
    add("admin.serverPort", config.adminServer().address(), bound.admin(), adminServer());
    Listener console = ports.console().port();
    add("console.port", host(console), console == null ? -1 : console.port(), console());
    Access metrics = Access.closed("reads metrics");
    for (EtcdListener each : ports.etcd().metricsListeners()) {
      int port = each.address().port() == 0 ? bound.etcdMetrics() : each.address().port();
      add(
          "etcdMetricsPort",
          each.address().host(),
          port,
          etcdNeedsCertificate(each.tls()) ? needsCertificate(TlsPort.CLIENTS) : metrics);
    }
    add("metricsProvider.httpPort", config.metrics().httpHost(), bound.metrics(), metrics);
    addJmx();
    return findings;
  }

  private static @Nullable String host(@Nullable Listener listener) {
    return listener == null ? null : listener.host();
  }

  private void add(String setting, @Nullable String host, int port, Access access) {
    if (port >= 0) {
      boolean isAll = host == null || host.matches("[\\[\\]0.:]*");
      String address = host == null || isAll ? "*:" + port : new HostPort(host, port).toString();
      findings.add(
          new PortFinding(
              access.level(),
              setting,
              address,
              access.text(),
              access.cure(),
              access.givesSessions()));
    }
  }

  private Access needsCertificate(TlsPort port) {
    return Access.closed("nothing: it needs a " + certificateFor(port));
  }

  private String certificateFor(TlsPort port) {
    return port.allowedNames(config).isEmpty() ? "certificate" : "listed certificate";
  }

  private boolean needsLogin() {
    Set<String> schemes = config.security().enforcedAuthSchemes();
    return !schemes.isEmpty()
        && PROVING_SCHEMES.containsAll(schemes)
        && (!schemes.contains("x509") || config.clientTls().trustStore().location() != null);
  }

  /** Whether a client without credentials can send requests for znodes. */
  boolean admitsAnonymous() {
    return !needsLogin()
        && (facts.bound().client() >= 0 || !TlsPort.CLIENTS.refusesStrangers(config));
  }

  private Access plainClients() {
    return needsLogin()
        ? new Access(
            WARNING,
            "reads statistics; the traffic of other clients isn't encrypted",
            cures.closedPlainPort())
        : anonymousSessions(cures.closedPlainPort());
  }

  private Access secureClients() {
    if (TlsPort.CLIENTS.refusesStrangers(config)) {
      return needsCertificate(TlsPort.CLIENTS);
    }
    return needsLogin()
        ? Access.closed("reads statistics; sessions need a login")
        : anonymousSessions(cures.clientCertificates());
  }

  /** The command checks the ACLs at the top, which decide with these settings. */
  private Access anonymousSessions(String cure) {
    return protection.root() && protection.subtrees() && !config.features().skipAcl()
        ? new Access(WARNING, "opens sessions, and uses the subtrees that are open", cure, true)
        : new Access(EXPOSED, "reads and changes all znodes with open ACLs", cure, true);
  }

  private boolean checksEtcdUsers() {
    return protection.keys() || facts.hasEtcdUsers();
  }

  private boolean etcdNeedsCertificate(boolean tls) {
    return tls && TlsPort.CLIENTS.refusesStrangers(config);
  }

  boolean isEtcdOpen() {
    ServerConfig.Etcd etcd = config.ports().etcd();
    boolean allHaveTls = etcd.tls() && etcd.otherListeners().stream().allMatch(EtcdListener::tls);
    return facts.bound().etcd() >= 0 && !checksEtcdUsers() && !etcdNeedsCertificate(allHaveTls);
  }

  private Access etcd(boolean tls) {
    if (etcdNeedsCertificate(tls)) {
      return checksEtcdUsers()
          ? needsCertificate(TlsPort.CLIENTS)
          : new Access(
              WARNING,
              "nothing, but every %s controls all keys and users"
                  .formatted(certificateFor(TlsPort.CLIENTS)),
              Cures.ETCD_USERS);
    }
    if (!checksEtcdUsers()) {
      return new Access(EXPOSED, "reads and changes all keys and users of etcd", Cures.ETCD_USERS);
    }
    return tls
        ? Access.closed("reads members and metrics; keys need a user")
        : new Access(
            WARNING, "reads members and metrics; passwords aren't encrypted", cures.tlsForEtcd());
  }

  private void addPortsForMembers() {
    ServerConfig.Ensemble ensemble = config.ensemble();
    ServerConfig.EnsembleServer self = ensemble.servers().get(config.directories().serverId());
    if (!ensemble.isDistributed() || self == null) {
      return;
    }
    Access access = members(ensemble.security());
    EtcdMember member = config.ports().etcd().member();
    if (member != null && !member.peerListeners().isEmpty()) {
      member.peerListeners().forEach(at -> add("etcdPeerUrls", at.host(), at.port(), access));
      return;
    }
    for (ServerConfig.QuorumAddress address : self.addresses()) {
      String host = ensemble.sockets().listenOnAllIps() ? null : address.host();
      add("quorum port", host, address.quorumPort(), access);
      add("election port", host, address.electionPort(), access);
    }
    if (config.ports().observerMasterPort() > 0) {
      add("observerMasterPort", null, config.ports().observerMasterPort(), access);
    }
  }

  private Access members(ServerConfig.QuorumSecurity security) {
    boolean needsTls = security.sslQuorum() && !security.tls().portUnification();
    List<EnsembleServer> exempt = PlainMembers.among(config.ensemble().servers().values());
    if (needsTls && TlsPort.MEMBERS.refusesStrangers(config)) {
      return exempt.isEmpty()
          ? needsCertificate(TlsPort.MEMBERS)
          : new Access(
              EXPOSED,
              "reads and changes all data without TLS, from " + PlainMembers.describe(exempt),
              Cures.of(
                  "docs/operate/start-as-etcd.md#switch-the-peer-urls-to-tls", PlainMembers.CURE));
    }
    if (security.serverRequiresSasl()) {
      return needsTls
          ? Access.closed("nothing: it needs a login")
          : new Access(WARNING, "nothing, but the data isn't encrypted", cures.tlsBetweenMembers());
    }
    return new Access(
        EXPOSED, "joins the ensemble, and reads and changes all data", cures.tlsBetweenMembers());
  }

  private Access adminServer() {
    ServerConfig.AdminServer admin = config.adminServer();
    if (admin.forceHttps() && TlsPort.ADMIN_SERVER.refusesStrangers(config)) {
      return needsCertificate(TlsPort.ADMIN_SERVER);
    }
    if (protection.commands()) {
      return Access.closed("reads the probes");
    }
    return new Access(
        WARNING,
        "reads settings, clients, and open paths and keys that are in use",
        PortFinding.cureWithSuperUser(
            "give each separate console the super user's login by --auth-file; then set protect.commands=true"));
  }

  /** A console that reaches any port by TLS has the server's certificate, and needs a login. */
  private Access console() {
    if (TlsPort.CONSOLE.refusesStrangers(config)) {
      return needsCertificate(TlsPort.CONSOLE);
    }
    if (facts.bound().client() < 0
        || (facts.bound().etcd() >= 0 && config.ports().etcd().tls())
        || (facts.bound().admin() >= 0 && config.adminServer().forceHttps())) {
      return Access.closed("nothing: it needs a login");
    }
    String cure = Cures.of("docs/operate/console.md#start-it", Cures.SEPARATE_CONSOLE);
    return facts.bound().etcd() >= 0 && !checksEtcdUsers()
        ? new Access(EXPOSED, "reads and changes all keys, and znodes with open ACLs", cure, true)
        : anonymousSessions(cure);
  }

  private void addJmx() {
    String port = String.valueOf(facts.properties().get(JMX + "port"));
    if (port.matches("\\d{1,5}")) {
      Object host = facts.properties().get(JMX + "host");
      add(
          "JMXPORT",
          host == null ? null : host.toString(),
          Integer.parseInt(port),
          "false".equalsIgnoreCase(String.valueOf(facts.properties().get(JMX + "authenticate")))
              ? new Access(
                  EXPOSED,
                  "runs code as the server's user",
                  Cures.of(
                      "docs/reference/other-metrics.md#jmx",
                      "write \"controlRole PASSWORD\" into a FILE that only the server's user can read",
                      "add -Dcom.sun.management.jmxremote.password.file=FILE to SERVER_JVMFLAGS",
                      "export JMXAUTH=true"))
              : Access.closed("nothing: it needs a login"));
    }
  }
}
