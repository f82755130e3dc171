package conclave.server.exposure;

import static conclave.report.PortFinding.Level.EXPOSED;
import static conclave.report.PortFinding.Level.WARNING;

import conclave.protocol.security.Subjects;
import conclave.report.PortFinding;
import conclave.server.config.AllowedName;
import conclave.server.config.CertificateIdentity;
import conclave.server.config.ServerConfig;
import conclave.server.config.TlsPort;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.naming.ldap.Rdn;

/** Says which holders of a trusted certificate get more rights than they should. */
final class CertificateExposure {
  private static final String MEMBERS_LIST = "ssl.quorum.allowedNames";
  private static final String CLIENTS_LIST = "ssl.allowedNames";

  private final ServerConfig config;
  private final boolean sharesAuthority;
  private final List<AllowedName> members;
  private final List<AllowedName> clients;
  private final List<PortFinding> findings = new ArrayList<>();

  CertificateExposure(ServerFacts facts) {
    config = facts.config();
    sharesAuthority = config.ensemble().isDistributed() && facts.sharesAuthority();
    members = TlsPort.MEMBERS.allowedNames(config);
    clients = TlsPort.CLIENTS.allowedNames(config);
  }

  List<PortFinding> all() {
    addList(MEMBERS_LIST, members);
    addList(CLIENTS_LIST, clients);
    if (sharesAuthority) {
      checkSharedAuthority();
    }
    checkKindsOfNames();
    Optional.ofNullable(config.security().x509SuperUser()).ifPresent(this::checkSuperUser);
    return findings;
  }

  private void add(PortFinding.Level level, String text, String cure) {
    findings.add(
        PortFinding.general(level, text, Cures.of("docs/operate/tls.md#your-companys-ca", cure)));
  }

  /** The command compares the members' lists by this form. */
  private void addList(String setting, List<AllowedName> names) {
    if (!names.isEmpty()) {
      findings.add(PortFinding.ofList(setting, names.stream().map(AllowedName::toString).toList()));
    }
  }

  private void checkSharedAuthority() {
    if (members.isEmpty() && !config.ensemble().security().serverRequiresSasl()) {
      add(
          EXPOSED,
          "clients and members share a CA, so a client's certificate can read all data",
          "name the members in %s, or give them a CA of their own"
              .formatted(isStartedAsEtcd() ? "--peer-cert-allowed-cn" : MEMBERS_LIST));
    } else if (!members.isEmpty() && clients.isEmpty()) {
      add(
          WARNING,
          "every certificate of the shared CA connects as a client"
              + (namesEtcdUsers() ? "; one named root controls all keys" : ""),
          "name the clients and the super user in "
              + (isStartedAsEtcd() ? "--client-cert-allowed-cn" : CLIENTS_LIST));
    }
    for (AllowedName name : clients) {
      if (members.contains(name)) {
        add(
            WARNING,
            "the client " + name + " is also listed as a member, so it can read all data",
            "remove it from %s if it is a member or a backup, and otherwise from %s"
                .formatted(CLIENTS_LIST, MEMBERS_LIST));
      }
    }
  }

  private AllowedName.Kind identityKind() {
    return switch (config.security().certificateIdentity()) {
      case SUBJECT, CN -> AllowedName.Kind.CN;
      case DNS -> AllowedName.Kind.DNS;
      case URI -> AllowedName.Kind.URI;
    };
  }

  private boolean listsOtherKinds() {
    return clients.stream().anyMatch(name -> name.kind() != identityKind());
  }

  private void checkSuperUser(String subject) {
    String name = Subjects.commonName(() -> subject);
    AllowedName entry = new AllowedName(identityKind(), name);
    // An entry of another kind may match the super user's certificate.
    boolean mayBeListed =
        clients.isEmpty()
            || listsOtherKinds()
            || clients.contains(entry)
            || members.contains(entry);
    if (config.security().certificateIdentity() != CertificateIdentity.SUBJECT
        && !subject.equals("CN=" + Rdn.escapeValue(name))) {
      add(
          WARNING,
          "no certificate can be the super user with this X509AuthenticationProvider.identity",
          "write X509AuthenticationProvider.superUser as CN=NAME, without other attributes");
    } else if (!name.isEmpty() && !mayBeListed) {
      add(WARNING, CLIENTS_LIST + " lacks the super user", "add " + entry + " to " + CLIENTS_LIST);
    }
  }

  /** A CA that verifies only the listed name lets the client choose its other names. */
  private void checkKindsOfNames() {
    if ((!isStartedAsEtcd() || namesEtcdUsers()) && listsOtherKinds()) {
      add(
          WARNING,
          "clients are listed by one kind of name, but their rights depend on another",
          isStartedAsEtcd()
              ? "name the clients only in --client-cert-allowed-cn"
              // Another identity would take the clients out of their ACLs.
              : "write each entry of %s as %s"
                  .formatted(CLIENTS_LIST, new AllowedName(identityKind(), "NAME")));
    }
  }

  private boolean isStartedAsEtcd() {
    return config.ports().etcd().member() != null;
  }

  private boolean namesEtcdUsers() {
    return config.ports().etcd().usesTls() && config.ports().etcd().certificateUsers();
  }
}
