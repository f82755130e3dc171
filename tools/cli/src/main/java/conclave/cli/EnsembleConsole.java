package conclave.cli;

import conclave.admin.connection.Target;
import conclave.console.ConsoleOptions;
import conclave.console.ensemble.Member;
import conclave.console.history.BoundedArchive;
import conclave.launch.ensemble.EnsembleLayout;
import conclave.server.config.ConfigException;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the console in the process of {@code conclave ensemble}, so that it outlives any member. */
final class EnsembleConsole {
  private EnsembleConsole() {}

  /** Starts the console, and returns its URL or the reason why it can't start. */
  static String start(EnsembleLayout layout, Target ensemble) {
    try {
      List<Member> members = new ArrayList<>();
      for (EnsembleLayout.Member member : layout.members()) {
        ServerConfig.AdminServer admin = ZooCfg.load(member.config(), Map.of()).adminServer();
        members.add(
            new Member(
                InetSocketAddress.createUnresolved(member.host(), member.clientPort()),
                admin.enabled() && admin.portGiven()
                    ? Consoles.endpoint(
                        member.host(), admin.port(), admin.commandUrl(), ensemble.options().tls())
                    : null));
      }
      return open(layout, ensemble, members);
    } catch (IOException | ConfigException e) {
      return "not started: " + Consoles.reason(e);
    }
  }

  /** The history comes from the first server. */
  private static String open(EnsembleLayout layout, Target ensemble, List<Member> members)
      throws IOException, ConfigException {
    ServerConfig first = ZooCfg.load(layout.members().get(0).config(), Map.of());
    ServerConfig.Listener own = first.ports().console().port();
    if (own != null) {
      return "in the first server, on port " + own.port();
    }
    return Consoles.open(
            first,
            tls -> {},
            port ->
                new ConsoleOptions(
                    port,
                    Consoles.backend(layout.connectString(), ensemble.options(), first),
                    () -> members,
                    ensemble.etcd().isEmpty() ? null : ensemble,
                    new BoundedArchive(
                        first.directories().dataDir(), first.directories().dataLogDir())))
        .url();
  }
}
