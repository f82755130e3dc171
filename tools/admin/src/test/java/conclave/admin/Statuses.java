package conclave.admin;

import conclave.admin.connection.Target;
import conclave.admin.member.Failure;
import conclave.admin.member.MemberStatus;
import conclave.protocol.HostPort;
import conclave.protocol.status.Figure;
import java.util.Map;

/** Makes the status of a server from its answers. */
final class Statuses {
  private Statuses() {}

  private static HostPort at(String address) {
    return Target.of(address).listed().get(0);
  }

  static MemberStatus parse(String address, String srvr) {
    return parse(address, srvr, "");
  }

  static MemberStatus parse(String address, String srvr, String ensm) {
    return MemberStatus.of(at(address), srvr, ensm);
  }

  static MemberStatus down(String address) {
    return MemberStatus.failed(
        at(address), new Failure(Failure.Code.UNREACHABLE, "connection refused"));
  }

  static MemberStatus telling(MemberStatus server, Map<String, String> metrics) {
    return server.with(Figure.among(metrics));
  }
}
