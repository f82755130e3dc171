package conclave.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MainTest {
  @Test
  void helpSucceedsAndUnknownCommandsFail() {
    assertThat(Main.execute("--help")).isZero();
    assertThat(Main.execute("compare", "--help")).isZero();
    assertThat(Main.execute("client", "--help")).isZero();
    assertThat(Main.execute()).isEqualTo(2);
    assertThat(Main.execute("compare", "--only", "nothing")).isEqualTo(2);
    assertThat(Main.execute("compare", "--only", "failover")).isEqualTo(2);
    assertThat(Main.execute("compare", "--ensemble", "--only", "heap")).isEqualTo(2);
    assertThat(Main.execute("compare", "--server", "apache", "--apache-lib", "/nowhere"))
        .isEqualTo(2);
    assertThat(Main.execute("compare", "--etcd", "--only", "heap")).isEqualTo(2);
    assertThat(Main.execute("compare", "--server", "etcd")).isEqualTo(2);
    assertThat(Main.execute("compare", "--baseline", "/nowhere")).isEqualTo(2);
    assertThat(Main.execute("compare", "--baseline", "../../bin")).isEqualTo(2);
    assertThat(Main.execute("compare", "--baseline", "../../bin/conclave", "--etcd")).isEqualTo(2);
    assertThat(Main.execute("client", "--in-flight", "0")).isEqualTo(2);
    assertThat(Main.execute("client", "--client", "apache", "--apache-lib", "/nowhere"))
        .isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "starved,get",
        "starved --etcd",
        "starved --cpu -1",
        "starved --rows none",
        "get --cpu 1",
        "get --rows puts"
      })
  void theStarvedScenarioRefusesOptionsThatDoNotFit(String options) {
    assertThat(Main.execute(("compare --only " + options).split(" "))).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "everyday,get",
        "everyday,pauses",
        "everyday --soak",
        "everyday --warm-up 1m",
        "everyday --measure 90s",
        "everyday --etcd --server apache",
        "everyday --baseline /nowhere"
      })
  void theEverydayLoadRefusesOptionsThatDoNotFit(String options) {
    assertThat(Main.execute(("compare --only " + options).split(" "))).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--only starved", "--only get,watch", "--etcd --only large", "--soak"})
  void scenariosWithoutTlsRefuseIt(String options) {
    assertThat(Main.execute(("compare --tls " + options).split(" "))).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--work-dir", "--json", "--java-home"})
  void aMissingDirectoryIsAWrongArgument(String option) {
    assertThat(Main.execute("compare", "--server", "conclave", option, "/nowhere/a")).isEqualTo(2);
    assertThat(Main.execute("client", "--client", "conclave", option, "/nowhere/a")).isEqualTo(2);
  }
}
