package conclave.compat;

import static conclave.compat.Jute.jute;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Test;

/**
 * Requests are carried out even if the client closes the connection directly after them, as the C
 * client does.
 */
final class ClientDisconnectTest extends OneServer {
  private static final int TRIES = 20;

  @Test
  void closeSessionAfterAWriteIsCarriedOut() throws IOException {
    isDone(List.of(set("last"), close()));
  }

  @Test
  void closeSessionAfterAReadIsCarriedOut() throws IOException {
    isDone(List.of(set("last"), get(), close()));
  }

  @Test
  void writeAfterAReadIsCarriedOut() throws IOException {
    isDone(List.of(set("first"), get(), set("last"), close()));
  }

  private void isDone(List<Request> requests) throws IOException {
    Wire observer = session();
    // ZooKeeper drops queued requests in the rare case that it notices the close first.
    int mayDrop = target.isApache() ? 3 : 0;
    for (int i = 0; i < TRIES; i++) {
      observer.ok(Requests.setData(root, new byte[0], -1));
      Wire leaving = session();
      String ephemeral = root + "/e" + i;
      leaving.ok(Requests.create(ephemeral, new byte[0], 1));
      Jute all = jute();
      int xid = 100;
      for (Request request : requests) {
        all.int32(8 + request.body().length).int32(++xid);
        all.int32(request.type()).raw(request.body());
      }
      leaving.sendBytes(all.bytes());
      leaving.close();
      try {
        Awaitility.await()
            .atMost(Duration.ofSeconds(8))
            .until(() -> observer.call(Requests.exists(ephemeral, false)).err() == -101);
        assertThat(observer.ok(Requests.getData(root, false)).read().string()).isEqualTo("last");
      } catch (ConditionTimeoutException | AssertionError dropped) {
        if (mayDrop-- == 0) {
          throw dropped;
        }
      }
    }
  }

  private Request set(String value) {
    return Requests.setData(root, value.getBytes(java.nio.charset.StandardCharsets.UTF_8), -1);
  }

  private Request get() {
    return Requests.getData(root, false);
  }

  private static Request close() {
    return Requests.raw(Requests.CLOSE_SESSION, new byte[0]);
  }
}
