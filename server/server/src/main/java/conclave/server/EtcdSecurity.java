package conclave.server;

import conclave.etcd.auth.ClientIdentity;
import conclave.etcd.host.PortSecurity;
import conclave.protocol.Id;
import conclave.server.admin.AuditLog;
import conclave.server.admin.LogQueue;
import conclave.server.auth.Identities;
import conclave.server.config.CertificateIdentity;
import conclave.server.config.ServerConfig;
import conclave.state.AclRules;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Gives etcd's port the identities and the audit log of the other ports. */
final class EtcdSecurity {
  private EtcdSecurity() {}

  static PortSecurity of(ServerConfig config, Identities identities, @Nullable AuditLog log) {
    ServerConfig.Security settings = config.security();
    boolean namesUsers = config.ports().etcd().certificateUsers();
    return new PortSecurity(
        settings.protection().keys(),
        certificate -> namesUsers ? userOf(settings, identities, certificate) : "",
        log == null ? null : new Lines(log));
  }

  /** The super user is etcd's root. */
  private static @Nullable String userOf(
      ServerConfig.Security settings, Identities identities, X509Certificate certificate) {
    if (identities.isWithdrawn(certificate)) {
      return "";
    }
    List<Id> ids = identities.withCertificate(List.of(), certificate);
    if (AclRules.isSuper(ids)) {
      return PortSecurity.ROOT;
    }
    if (settings.certificateIdentity() == CertificateIdentity.SUBJECT) {
      return null;
    }
    return ids.isEmpty() ? "" : ClientIdentity.commonName(new X500Principal(ids.get(0).id()));
  }

  private record Lines(AuditLog log) implements PortSecurity.Audit {
    @Override
    public void write(
        String user,
        String address,
        String operation,
        Map<String, String> details,
        PortSecurity.Result result) {
      log.etcdCall(user, address, operation, details, result.name().toLowerCase(Locale.ROOT));
    }

    @Override
    public boolean isFull() {
      return LogQueue.isAuditFull();
    }
  }
}
