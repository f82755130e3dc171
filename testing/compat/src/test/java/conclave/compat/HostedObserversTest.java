package conclave.compat;

import static conclave.compat.Requests.create;
import static conclave.compat.Requests.exists;
import static conclave.compat.Requests.setData;
import static conclave.compat.Requests.sync;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The contract of an ensemble whose observers connect to server 1, a follower, by
 * observerMasterPort: observers of both kinds with a Conclave follower, and Conclave's observers
 * with a ZooKeeper follower.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("mixes")
final class HostedObserversTest extends EnsembleContract {
  private static final byte[] NONE = {};
  private static final int HOST = ObserverHost.SID;

  static List<Mix> mixes() {
    return Mix.selected("CAA+CA", "ACC+C");
  }

  @Override
  Ensemble newEnsemble(Mix of) {
    return Ensemble.start(of, ObserverHost.specs(Ensemble.spec(), of::isObserver));
  }

  @Override
  int hostOf(int sid) {
    return ensemble.mix().isObserver(sid) ? HOST : sid;
  }

  @Test
  @Override
  void serversReportTheirRole() throws IOException {
    int observers = ensemble.mix().observers().size();
    assertThat(ensemble.leader()).isNotEqualTo(HOST);
    assertThat(ensemble.figure(ensemble.leader(), "zk_synced_observers")).hasValue(0);
    assertThat(ensemble.figure(HOST, "zk_synced_observers")).hasValue(observers);
    for (int sid : ensemble.ids()) {
      if (ensemble.mix().isObserver(sid)) {
        assertThat(ensemble.server(sid).mode()).hasValue("observer");
      }
    }
  }

  /**
   * The leader regards a follower and its observers as one server. ZooKeeper's followers don't
   * distinguish them either, so a request from the session's old connection is carried out.
   */
  @Test
  @Override
  void sessionsMoveBetweenServers() throws IOException {
    boolean looksItself = !ensemble.mix().kind(HOST).isApache();
    for (int from : ensemble.ids()) {
      int to = from % ensemble.mix().size() + 1;
      String path = root + "/moved" + from;
      Wire old = session(from);
      long written = old.ok(create(path, NONE, 1)).zxid();
      session(to).ok(sync(root));
      Wire moved = keep(Wire.open(ensemble.server(to)));
      Session again = moved.shake(Handshake.resume(old.session()).withLastZxidSeen(written));
      assertThat(again.id()).isEqualTo(old.session().id());
      assertThat(moved.ok(setData(path, NONE, -1)).stat().ephemeralOwner()).isEqualTo(again.id());
      // After the sync, the old server has applied the move, if the leader logs moves.
      session(from).ok(sync(root));
      boolean seesTheMove = isOurs(ensemble.leader()) && isOurs(from);
      boolean carriedOut = !looksItself && !seesTheMove && isOneServer(from, to);
      old.send(setData(path, NONE, -1));
      assertThat(isRefused(old)).as("moved from %d to %d", from, to).isEqualTo(!carriedOut);
      assertThat(moved.ok(exists(path, false)).stat().version()).isEqualTo(carriedOut ? 2 : 1);
      moved.endSession();
      session(from).ok(sync(root));
      assertThat(session(from).call(exists(path, false)).err()).isEqualTo(-101);
    }
  }

  /** Closed, or answered with an error. */
  private static boolean isRefused(Wire old) throws IOException {
    try {
      return old.reply().err() != 0;
    } catch (EOFException | SocketException closed) {
      return true;
    }
  }

  private boolean isOneServer(int from, int to) {
    return isHostOrHosted(from) && isHostOrHosted(to);
  }

  private boolean isHostOrHosted(int sid) {
    return sid == HOST || ensemble.mix().isObserver(sid);
  }
}
