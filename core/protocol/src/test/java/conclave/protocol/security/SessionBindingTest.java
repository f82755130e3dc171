package conclave.protocol.security;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Id;
import conclave.protocol.SessionPassword;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionBindingTest {
  private static final long NEXT = 0x03a2_0000_1234_0001L;
  private static final byte[] SECRET = {1, 2, 3};
  private static final SessionBinding BINDING = new SessionBinding(SECRET, true);
  private static final List<Id> KAFKA =
      List.of(new Id("ip", "10.0.0.1"), new Id("x509", "CN=kafka"));
  private static final List<Id> SOLR = List.of(new Id("x509", "CN=solr"));

  @Test
  void aBoundSessionIsResumedOnlyUnderItsName() {
    long id = BINDING.newId(NEXT, KAFKA);
    byte[] password = BINDING.password(id, KAFKA);

    assertThat(id >>> 56).as("the server's id").isEqualTo(3);
    assertThat(SessionBinding.unmarked(id, NEXT)).isEqualTo(NEXT);
    assertThat(new SessionBinding(SECRET, false).permits(id, password, KAFKA.subList(1, 2)))
        .isTrue();
    assertThat(BINDING.permits(id, password, SOLR)).isFalse();
    assertThat(BINDING.permits(id, password, List.of())).isFalse();
    assertThat(BINDING.permits(id, SessionPassword.of(id), SOLR)).isFalse();
    assertThat(BINDING.permits(id, new SessionBinding(new byte[1], true).password(id, SOLR), SOLR))
        .isFalse();
  }

  @Test
  void otherSessionsHaveZooKeepersPassword() {
    assertThat(BINDING.newId(NEXT, List.of())).isEqualTo(NEXT);
    assertThat(new SessionBinding(SECRET, false).newId(NEXT, KAFKA)).isEqualTo(NEXT);
    assertThat(BINDING.permits(NEXT, SessionPassword.of(NEXT), SOLR)).isTrue();
  }

  @Test
  void aClockThatShowsTheMarkBindsNoSession() {
    long marked = BINDING.newId(NEXT, KAFKA);

    assertThat(SessionBinding.isMarked(BINDING.newId(marked, List.of()))).isFalse();
    assertThat(SessionBinding.NONE.permits(marked, SessionPassword.of(marked), SOLR)).isTrue();
  }
}
