package conclave.compat;

import static conclave.compat.Requests.create;
import static conclave.compat.Requests.exists;
import static conclave.compat.Requests.setData;
import static conclave.compat.Requests.sync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Servers without a quorum and with {@code readonlymode.enabled}. */
final class ReadOnlyModeTest extends EnsembleTests {
  private static final byte[] NONE = {};
  private static final int NOT_READ_ONLY = -119;

  /** Voters and observers of both implementations behave the same. */
  @Test
  void onlyReadOnlyClientsAreServedWithoutAQuorum() throws IOException {
    Ensemble ensemble =
        start(
            Mix.of("CAA+CA"),
            Ensemble.spec()
                .property("readonlymode.enabled", "true")
                .with("localSessionsEnabled", "true")
                .with("localSessionsUpgradingEnabled", "true"));
    List<Integer> left = List.of(1, 4, 5);
    Map<Integer, Wire> holders = new HashMap<>();
    for (int sid : left) {
      Wire holder = Wire.session(ensemble.server(sid));
      holder.ok(create("/lock" + sid, NONE, 1));
      holders.put(sid, holder);
    }
    for (int sid : left) {
      holders.get(sid).ok(sync("/"));
    }
    ensemble.server(2).kill();
    ensemble.server(3).kill();
    for (int sid : left) {
      ServerProcess server = ensemble.server(sid);
      Ensemble.await(server + " serves readers", () -> server.word("isro").strip().equals("ro"));
      try (Wire reader = Wire.open(server)) {
        reader.shake(Handshake.fresh().withForm(Handshake.Form.NEW_READ_ONLY));
        reader.ok(exists("/lock" + sid, false));
        assertThat(reader.call(setData("/lock" + sid, NONE, -1)).err()).isEqualTo(NOT_READ_ONLY);
      }
      assertConnectionIsClosed(server, Handshake.fresh());
      // If a quorum exists elsewhere, the session may have expired there, and its locks may belong
      // to others.
      assertConnectionIsClosed(
          server,
          Handshake.resume(holders.get(sid).session()).withForm(Handshake.Form.NEW_READ_ONLY));
    }
  }

  private static void assertConnectionIsClosed(ServerProcess server, Handshake handshake)
      throws IOException {
    try (Wire wire = Wire.open(server)) {
      assertThatThrownBy(() -> wire.shake(handshake)).isInstanceOf(IOException.class);
    }
  }
}
