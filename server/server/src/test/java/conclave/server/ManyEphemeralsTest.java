package conclave.server;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.OpCode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A session whose ephemeral paths together exceed the length of a transaction. */
class ManyEphemeralsTest {
  private static final int PATH_BYTES = 1_000_000;

  @TempDir Path dir;

  private ConclaveServer start(String settings) throws Exception {
    return Servers.start(dir, settings);
  }

  private static int createEphemeral(RawClient client, int number) throws IOException {
    return client
        .request(
            number,
            OpCode.CREATE.code(),
            writer -> {
              writer.writeString("/" + number + "x".repeat(PATH_BYTES));
              writer.writeBuffer(new byte[0]);
              Acl.writeList(writer, Acl.OPEN);
              writer.writeInt(CreateMode.EPHEMERAL.flag());
            })
        .error();
  }

  private static void endSession(RawClient client) throws IOException {
    assertThat(client.request(99, OpCode.CLOSE_SESSION.code(), writer -> {}).error()).isZero();
  }

  private static String ephemerals(ConclaveServer server) throws IOException {
    try (RawClient client = RawClient.open(server.clientPort())) {
      return client.word("srvr").lines().filter(line -> line.startsWith("Node")).toList().get(0);
    }
  }

  @Test
  void ephemeralsBeyondTheLimitAreRefused() throws Exception {
    try (ConclaveServer server = start("");
        RawClient client = RawClient.connect(server.clientPort())) {
      assertThat(createEphemeral(client, 1)).isZero();
      assertThat(createEphemeral(client, 2)).isZero();
      assertThat(createEphemeral(client, 3)).isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
      endSession(client);
    }
    try (ConclaveServer server = start("")) {
      assertThat(ephemerals(server)).isEqualTo("Node count: 5");
    }
  }

  @Test
  void ephemeralsAreUnlimitedWithoutCloseSessionTxn() throws Exception {
    String settings = "closeSessionTxn.enabled=false\n";
    try (ConclaveServer server = start(settings);
        RawClient client = RawClient.connect(server.clientPort())) {
      for (int i = 1; i <= 3; i++) {
        assertThat(createEphemeral(client, i)).isZero();
      }
      endSession(client);
    }
    try (ConclaveServer server = start(settings)) {
      assertThat(ephemerals(server)).isEqualTo("Node count: 5");
    }
  }

  @Test
  @Tag("full")
  void sessionBeyondTheTransactionLengthCanBeClosedAndRecovered() throws Exception {
    String unlimited = "ephemeralNodes.total.byte.limit=-1\n";
    try (ConclaveServer server = start(unlimited);
        RawClient client = RawClient.connect(server.clientPort())) {
      for (int i = 1; i <= 18; i++) {
        assertThat(createEphemeral(client, i)).isZero();
      }
      endSession(client);
    }
    try (ConclaveServer server = start(unlimited)) {
      assertThat(ephemerals(server)).isEqualTo("Node count: 5");
    }
  }
}
