package conclave.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.etcd.auth.ClientIdentity;
import conclave.etcd.auth.Tokens;
import conclave.keyspace.Keyspace;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientIdentityTest {
  @ParameterizedTest
  @CsvSource({"'', false, root", "'', true, root", "stale, false, root", "stale, true,"})
  void withoutUsersATokenIsIgnoredUnlessKeysAreProtected(
      String token, boolean protectsKeys, String user) {
    Tokens tokens = new Tokens(1, () -> 0, () -> true);

    assertThat(
            new ClientIdentity(token, "root").user(Keyspace.EMPTY.auth(), tokens, "", protectsKeys))
        .isEqualTo(user);
  }
}
