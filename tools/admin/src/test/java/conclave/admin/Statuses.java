package conclave.admin;

import conclave.admin.connection.Target;
import conclave.admin.member.Failure;
import conclave.admin.member.QueriedServer;
import conclave.protocol.HostPort;
import conclave.protocol.status.Figure;
import java.util.Map;

/** Makes the status of a server from its answers. */
final class Statuses {
  private Statuses() {}

  private static HostPort at(String address) {
    return Target.of(address).listed().get(0);
  }

  static QueriedServer parse(String address, String srvr) {
    return parse(address, srvr, "");
  }

  static QueriedServer parse(String address, String srvr, String ensm) {
    return QueriedServer.of(at(address), srvr, ensm);
  }

  static QueriedServer down(String address) {
    return QueriedServer.failed(
        at(address), new Failure(Failure.Code.UNREACHABLE, "connection refused"));
  }

  static QueriedServer telling(QueriedServer server, Map<String, String> metrics) {
    return server.with(Figure.among(metrics));
  }
}
