package conclave.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Each instance of {@link ReservedPorts} stands for the servers of another test or process. */
class ReservedPortsTest {
  /** Linux's range for outgoing connections and for port 0 starts here; others start higher. */
  private static final int FIRST_EPHEMERAL_PORT = 32_768;

  private static final Pattern PORT = Pattern.compile("(?<=clientPort=|:)\\d+");

  @Test
  void stoppedMembersKeepTheirPorts() throws IOException {
    List<Integer> ports;
    try (TestEnsemble ensemble = TestEnsemble.start(2)) {
      String config = Files.readString(ensemble.dataDir(1).resolveSibling("zoo.cfg"));
      ports = portsIn(config + ensemble.etcdEndpoint(1));
      ensemble.running().forEach(ensemble::stopMember);

      assertThat(ports).hasSize(6).allMatch(port -> port < FIRST_EPHEMERAL_PORT);
      assertThat(ports).noneMatch(ReservedPortsTest::canReserve);
    }
    assertThat(ports).allMatch(ReservedPortsTest::canReserve);
  }

  @Test
  void aStoppedServerKeepsItsPorts() {
    List<Integer> ports;
    try (TestServer server = TestServer.start()) {
      ports = portsIn(server.connectString() + " " + server.etcdEndpoint());
      server.stop();

      assertThat(ports).hasSize(2).allMatch(port -> port < FIRST_EPHEMERAL_PORT);
      assertThat(ports).noneMatch(ReservedPortsTest::canReserve);
    }
    assertThat(ports).allMatch(ReservedPortsTest::canReserve);
  }

  @Test
  void aPortInUseIsRefusedAndStaysUnreserved() throws IOException {
    try (ReservedPorts first = new ReservedPorts();
        ServerSocket foreign = new ServerSocket(first.next(), 1, InetAddress.getLoopbackAddress());
        ReservedPorts second = new ReservedPorts(foreign.getLocalPort(), 1)) {
      int port = foreign.getLocalPort();
      first.close();
      assertThatThrownBy(second::next)
          .isInstanceOf(BindException.class)
          .hasMessage("no free port from " + port + " to " + (port + 1));

      foreign.close();
      assertThat(second.next()).isEqualTo(port);
    }
  }

  private static List<Integer> portsIn(String text) {
    List<Integer> ports = new ArrayList<>();
    PORT.matcher(text).results().forEach(port -> ports.add(Integer.valueOf(port.group())));
    return ports;
  }

  private static boolean canReserve(int port) {
    try (ReservedPorts other = new ReservedPorts(port, 1)) {
      return other.next() == port;
    } catch (BindException taken) {
      return false;
    }
  }
}
