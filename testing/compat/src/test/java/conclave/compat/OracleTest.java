package conclave.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Ensembles of two voters, one of which may continue alone if its oraclePath file permits it. */
final class OracleTest extends EnsembleTests {

  /**
   * The path of the oracle file. It is relative to a server's working directory, so each server has
   * its own.
   */
  private static final String FILE = "oracle";

  static List<Mix> mixes() {
    return Mix.selected("CC", "AC", "CA");
  }

  static List<Mix> pairs() {
    return Mix.selected("AC", "CA");
  }

  private static ServerSpec withOracle() {
    return Ensemble.spec().with("oraclePath", FILE);
  }

  private static void say(Ensemble ensemble, int sid, String word) throws IOException {
    Files.writeString(ensemble.server(sid).home().resolve(FILE), word, UTF_8);
  }

  /** First the follower is lost, then the leader. The other server waits for permission. */
  @ParameterizedTest
  @MethodSource("mixes")
  void survivorServesWithTheOraclesPermission(Mix mix) throws Exception {
    Ensemble ensemble = start(mix, withOracle());
    try (EagerWriter writer = EagerWriter.start(ensemble)) {
      for (int victim : List.of(1, 2)) {
        int survivor = 3 - victim;
        ensemble.server(victim).kill();
        Ensemble.await(survivor + " stops serving", () -> !ensemble.serves(survivor));
        say(ensemble, survivor, "1\n");
        writer.awaitProgress();
        assertThat(ensemble.leader()).isEqualTo(survivor);
        ensemble.restoreAll();
        assertThat(ensemble.leader()).isEqualTo(survivor);
        say(ensemble, survivor, "0\n");
        writer.awaitProgress();
      }
      List<String> acknowledged = writer.end();
      EqualServers.have(EqualServers.check(ensemble), acknowledged);
    }
  }

  /**
   * A server that always has permission can start alone, and its clients don't notice the loss of
   * the other one.
   */
  @ParameterizedTest
  @MethodSource("pairs")
  void leaderWithTheOraclesPermissionServesWithoutTheFollower(Mix mix) throws Exception {
    try (Ensemble ensemble = Ensemble.prepare(mix, withOracle())) {
      say(ensemble, 2, "1\n");
      ensemble.server(2).launch();
      ensemble.server(2).awaitServing();
      try (Wire wire = Wire.session(ensemble.server(2))) {
        wire.ok(Requests.create("/alone"));
        ensemble.server(1).launch();
        ensemble.awaitFollowers(1);
        wire.ok(Requests.create("/together"));
        ensemble.server(1).kill();
        wire.ok(Requests.create("/alone-again"));
        ensemble.restoreAll();
        EqualServers.check(ensemble);
        wire.endSession();
      }
    }
  }
}
