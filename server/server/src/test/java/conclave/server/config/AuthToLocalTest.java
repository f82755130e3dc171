package conclave.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules alone; {@code compat} compares them with ZooKeeper's. */
class AuthToLocalTest {
  private static String name(String rules, String... parts) throws AuthToLocal.NoName {
    return AuthToLocal.parse(rules).nameOf(List.of(parts), "HERE");
  }

  @Test
  void firstMatchingRuleApplies() throws Exception {
    String rules = "RULE:[2:$1](zk)s/zk/keeper/ RULE:[1:$1@$0](.*@AWAY)s/@.*// DEFAULT";

    assertThat(name(rules, "HERE", "zk", "host")).isEqualTo("keeper");
    assertThat(name(rules, "AWAY", "ann")).isEqualTo("ann");
    assertThat(name(rules, "HERE", "ann")).isEqualTo("ann");
    assertThatThrownBy(() -> name(rules, "ELSEWHERE", "ann"))
        .isInstanceOf(AuthToLocal.NoName.class);
  }

  @Test
  void resultWithASeparatorIsRefused() {
    assertThatThrownBy(() -> name("RULE:[1:$1@$0] DEFAULT", "HERE", "ann"))
        .isInstanceOf(AuthToLocal.NoName.class)
        .hasMessageContaining("ann@HERE");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "default",
        "DEFAULT,DEFAULT",
        "RULE:[x:$1]",
        "RULE:[1:$2]",
        "RULE:[1:$]",
        "RULE:[1:$x]",
        "RULE:[1:$1]([)",
        "RULE:[1:$1]s/a/$1/",
        "RULE:[1:$1]s/a/b",
        "RULE:[1:$1]s/[/b/"
      })
  void invalidRulesAreRefused(String rules) {
    assertThatThrownBy(() -> AuthToLocal.parse(rules)).isInstanceOf(IllegalArgumentException.class);
  }
}
