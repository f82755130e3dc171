package conclave.server.etcd;

import conclave.etcd.host.PortSecurity;
import conclave.server.admin.AuditLog;
import conclave.server.admin.LogQueue;
import conclave.server.auth.CertificateVerdict.Admitted;
import conclave.server.config.ServerConfig;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Gives etcd's port the identities and the audit log of the other ports. */
final class EtcdSecurity {
  private EtcdSecurity() {}

  static PortSecurity of(ServerConfig config, @Nullable AuditLog log) {
    return new PortSecurity(
        config.security().protection().keys(),
        tls -> Admitted.at(tls).etcdUser(),
        log == null ? null : new Lines(log));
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
