package conclave.cli.rehearsal;

import conclave.cli.common.Program;
import conclave.replica.RoleView;
import conclave.server.ConclaveServer;
import conclave.server.config.ConfigException;
import conclave.server.config.ZooCfg;
import conclave.server.loop.FatalErrorHandler;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The part of {@link Rehearsal} for elections, hand-overs, TLS and etcd's keys. Without these
 * classes in the archive, clients wait while a member loads them in its first hand-over.
 */
final class RehearsalEnsemble {
  private static final int MEMBERS = 3;
  private static final int PORTS_EACH = 4;

  private RehearsalEnsemble() {}

  /** A failure is only reported, because the archive is useful without these classes. */
  static void run(Program program, Path directory) throws InterruptedException {
    String tls = RehearsalTls.settings(directory);
    List<ConclaveServer> members = new ArrayList<>();
    try {
      List<Integer> ports = freePorts();
      for (int id = 1; id <= MEMBERS; id++) {
        members.add(start(directory.resolve("member" + id), id, ports, tls));
      }
      if (write(program, members)) {
        for (ConclaveServer member : members) {
          RehearsalLoad.run(member.clientPort(), member.etcdClientPort());
        }
        for (ConclaveServer member : members) {
          if (member.role().role() == RoleView.Kind.LEADING) {
            member.close();
            members.remove(member);
            break;
          }
        }
        write(program, members);
      }
    } catch (IOException | ConfigException | RuntimeException e) {
      System.err.println("The ensemble has failed: " + e);
    } finally {
      members.forEach(ConclaveServer::close);
    }
  }

  /** Writes through each member, and returns whether that has worked. */
  private static boolean write(Program program, List<ConclaveServer> members) {
    for (ConclaveServer member : members) {
      String znodes = " --wait 10 --server 127.0.0.1:" + member.clientPort();
      String keys = " --timeout 5s --server http://127.0.0.1:" + member.etcdClientPort();
      for (String command :
          List.of("create -s /a" + znodes, "key put /a 1" + keys, "key get /a" + keys)) {
        if (program.execute(List.of(command.split(" "))) != 0) {
          return false;
        }
      }
    }
    return true;
  }

  private static ConclaveServer start(Path data, int id, List<Integer> ports, String tls)
      throws IOException, ConfigException {
    Files.writeString(Files.createDirectory(data).resolve("myid"), id + "\n");
    StringBuilder settings =
        new StringBuilder(
            """
            dataDir=%s
            clientPort=%s
            etcdClientPort=%s
            clientPortAddress=127.0.0.1
            admin.enableServer=false
            tickTime=2000
            initLimit=5
            syncLimit=2
            """
                .formatted(data, port(ports, id, 0), port(ports, id, 1)));
    settings.append(tls);
    for (int other = 1; other <= MEMBERS; other++) {
      settings.append(
          "server.%s=127.0.0.1:%s:%s\n"
              .formatted(other, port(ports, other, 2), port(ports, other, 3)));
    }
    FatalErrorHandler report = (exitCode, what, cause) -> System.err.println(what);
    return ConclaveServer.start(ZooCfg.parse(settings.toString(), Map.of()), report);
  }

  private static int port(List<Integer> ports, int id, int index) {
    return ports.get((id - 1) * PORTS_EACH + index);
  }

  private static List<Integer> freePorts() throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      while (sockets.size() < MEMBERS * PORTS_EACH) {
        sockets.add(Rehearsal.onFreePort());
      }
      return sockets.stream().map(ServerSocket::getLocalPort).toList();
    } finally {
      for (ServerSocket socket : sockets) {
        socket.close();
      }
    }
  }
}
