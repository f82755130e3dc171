package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A raised {@code etcdMaxRequestBytes} in an ensemble with a release that can't read such changes.
 */
@Tag("slow")
@Timeout(1_200)
final class LargeRequestsTest extends EnsembleTests {
  private static final int LARGE_BYTES = 3_000_000;

  /** The highest id, to which a leader hands over when it stops. */
  private static final int OLD = 3;

  private static final int NEW = 2;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largeChangesWaitForTheLastUpgradeAndSurviveADowngrade(boolean oldLeads) throws Exception {
    ReleaseBuild.V0_3_0.ensureBuilt();
    Ensemble ensemble =
        start(
            Mix.of("CC3"),
            sid ->
                Jetcd.withPort(Ensemble.spec())
                    .withHeapMiB(256)
                    .with("etcdMaxRequestBytes", "3500000"));
    for (int stops = 0; (ensemble.leader() == OLD) != oldLeads; stops++) {
      assertThat(stops).as("stops of the leader").isLessThan(5);
      ensemble.server(ensemble.leader()).stop();
      ensemble.leader();
      ensemble.restoreAll();
    }
    try (Jetcd client = new Jetcd(ensemble.server(NEW), "key")) {
      assertThatThrownBy(() -> client.put(LARGE_BYTES))
          .hasMessageContaining("request is too large");
      client.put(1);
      assertThat(client.version()).isEqualTo(1);
    }

    replace(ensemble, Target.CONCLAVE, ensemble.server(OLD).spec());
    try (Jetcd client = new Jetcd(ensemble.server(NEW), "key")) {
      client.put(LARGE_BYTES);
    }

    replace(
        ensemble,
        Target.CONCLAVE_0_3,
        ensemble
            .server(OLD)
            .spec()
            .without("etcdMaxRequestBytes")
            .property("jute.maxbuffer", "16777216"));
    try (Jetcd client = new Jetcd(ensemble.server(OLD), "key")) {
      assertThat(client.version()).isEqualTo(2);
    }
  }

  private static void replace(Ensemble ensemble, Target kind, ServerSpec spec) {
    ensemble.server(OLD).stop();
    ensemble.server(OLD).launchAs(kind, spec);
    ensemble.awaitServing();
    ensemble.awaitFollowers(2);
  }
}
