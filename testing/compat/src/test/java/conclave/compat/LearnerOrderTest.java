package conclave.compat;

import static conclave.compat.Requests.create;
import static conclave.compat.Requests.setData;
import static conclave.compat.Requests.sync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A learner's requests are answered in the order in which it has sent them, across all of its
 * sessions. ZooKeeper's {@code CommitProcessor} and {@code ObserverMaster} compare an answer only
 * with their oldest request. After one answer out of order, that request blocks all later ones.
 */
final class LearnerOrderTest extends EnsembleTests {
  private static final String PATH = "/order";
  private static final byte[] NONE = {};
  private static final int OBSERVER = 4;
  private static final int SESSIONS = 3;
  private static final int PAIRS = 100;
  private static final int RECONNECTING_PAIRS = 20;

  private final List<Wire> opened = new ArrayList<>();

  static List<Mix> ourLeader() {
    return Mix.selected("AAC+A");
  }

  static List<Mix> ourLeaderWithOldLearners() {
    return Mix.selected("66C+6");
  }

  static List<Mix> hostOfTheOtherKind() {
    return Mix.selected("CAC+A", "CAA+A", "AAC+C", "ACA+C");
  }

  @AfterEach
  void closeConnections() throws IOException {
    for (Wire wire : opened) {
      wire.close();
    }
  }

  @ParameterizedTest
  @MethodSource("ourLeader")
  void followerAndObserverAnswerSyncsBetweenWrites(Mix mix) throws IOException {
    mixSyncsWithWrites(start(mix), List.of(1, OBSERVER));
  }

  @ParameterizedTest
  @MethodSource("ourLeaderWithOldLearners")
  @Tag("slow")
  void oldFollowerAndObserverAnswerSyncsBetweenWrites(Mix mix) throws IOException {
    mixSyncsWithWrites(start(mix), List.of(1, OBSERVER));
  }

  @ParameterizedTest
  @MethodSource("hostOfTheOtherKind")
  @Tag("slow")
  void hostedObserverAndItsHostAnswerSyncsBetweenWrites(Mix mix) throws IOException {
    mixSyncsWithWrites(startHosted(mix), List.of(OBSERVER, ObserverHost.SID));
  }

  /** The writes in flight delay the leader's confirmations, but needn't delay its refusals. */
  @ParameterizedTest
  @MethodSource("ourLeader")
  void hostedObserverAnswersReconnectsOfValidAndEndedSessions(Mix mix) throws IOException {
    Ensemble ensemble = startHosted(mix);
    ServerProcess leader = ensemble.server(ensemble.leader());
    List<Reconnect> reconnects = new ArrayList<>();
    for (int i = 0; i < 2 * RECONNECTING_PAIRS; i++) {
      boolean isValid = i % 2 == 0;
      try (Wire first = Wire.session(leader)) {
        if (!isValid) {
          first.endSession();
        }
        reconnects.add(new Reconnect(first.session(), isValid));
      }
    }
    Wire writer = keep(Wire.session(leader));
    writer.ok(create(PATH));
    assertThat(ensemble.exists(OBSERVER, PATH)).isTrue();
    List<Wire> wires = new ArrayList<>();
    while (wires.size() < reconnects.size()) {
      wires.add(keep(Wire.open(ensemble.server(OBSERVER))));
    }

    for (int i = 0; i < wires.size(); i++) {
      writer.send(setData(PATH, NONE, -1));
      wires.get(i).sendFrame(Handshake.resume(reconnects.get(i).session()).bytes());
    }

    for (int i = 0; i < wires.size(); i++) {
      assertThat(wires.get(i).readSession().id()).isEqualTo(reconnects.get(i).expectedId());
    }
  }

  private record Reconnect(Session session, boolean isValid) {
    long expectedId() {
      return isValid ? session.id() : 0;
    }
  }

  private Ensemble startHosted(Mix mix) throws IOException {
    Ensemble ensemble = start(mix, ObserverHost.specs(Ensemble.spec(), mix::isObserver));
    assertThat(ensemble.figure(ObserverHost.SID, "zk_synced_observers")).hasValue(1);
    return ensemble;
  }

  private void mixSyncsWithWrites(Ensemble ensemble, List<Integer> learners) throws IOException {
    ensemble.create(ensemble.leader(), PATH);
    assertAll(learners.stream().<Executable>map(sid -> () -> mixSyncsWithWrites(ensemble, sid)));
  }

  private void mixSyncsWithWrites(Ensemble ensemble, int sid) {
    try {
      List<Wire> wires = new ArrayList<>();
      while (wires.size() < SESSIONS) {
        wires.add(keep(Wire.session(ensemble.server(sid))));
      }
      for (int pair = 0; pair < PAIRS; pair++) {
        for (Wire wire : wires) {
          wire.send(sync(PATH));
          wire.send(setData(PATH, NONE, -1));
        }
      }
      for (Wire wire : wires) {
        for (int xid = 1; xid <= 2 * PAIRS; xid++) {
          assertThat(wire.reply())
              .as("xid and error of a reply from server %d", sid)
              .extracting(Incoming.Reply::xid, Incoming.Reply::err)
              .containsExactly(xid, 0);
        }
      }
      ensemble.create(sid, PATH + "/" + sid);
    } catch (IOException e) {
      throw new AssertionError("server " + sid + " of " + ensemble + " doesn't answer", e);
    }
  }

  private Wire keep(Wire wire) {
    opened.add(wire);
    return wire;
  }
}
