package conclave.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.etcd.MemoryKeyspace;
import conclave.keyspace.Auth;
import conclave.keyspace.AuthChange;
import conclave.keyspace.AuthChange.Kind;
import conclave.keyspace.Request;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokensTest {
  private static final long TTL_MS = 300_000;

  private long nowMs = 1_800_000_000_000L;
  private boolean hasOlderMember;
  private final Tokens first = member(0);
  private final Tokens second = member(0);
  private Auth auth;

  private Tokens member(long clockAheadMs) {
    return new Tokens(TTL_MS, () -> nowMs + clockAheadMs, () -> !hasOlderMember);
  }

  @BeforeEach
  void enableUsers() {
    try (MemoryKeyspace keyspace = new MemoryKeyspace()) {
      for (AuthChange change :
          List.of(
              AuthChange.withSecret(Kind.ADD_USER, "root", Credentials.NO_PASSWORD),
              AuthChange.of(Kind.GRANT_ROLE, "root", "root"),
              AuthChange.withSecret(Kind.ENABLE, "", Credentials.newSecret()))) {
        keyspace.execute(new Request.ChangeAuth(change)).toCompletableFuture().join();
      }
      auth = keyspace.applied().auth();
    }
  }

  private boolean accepts(Tokens member, String token) {
    return "root".equals(member.use(auth, token, ""));
  }

  @Test
  void useRenewsATokenOnlyAtThatMember() {
    String token = first.issue(auth, "root");
    for (int use = 0; use < 3; use++) {
      nowMs += TTL_MS - 1;
      assertThat(accepts(second, token)).isTrue();
    }
    assertThat(accepts(first, token)).isFalse();

    nowMs += TTL_MS;
    assertThat(accepts(second, token)).isFalse();
  }

  @Test
  void openStreamKeepsItsUserWithoutRevivingTheToken() {
    String token = first.issue(auth, "root");
    nowMs += TTL_MS;

    assertThat(first.use(auth, token, "root")).isEqualTo("root");
    assertThat(accepts(first, token)).isFalse();
  }

  @Test
  void clocksMayDifferByLessThanTheTtl() {
    assertThat(accepts(first, member(TTL_MS - 1).issue(auth, "root"))).isTrue();
    assertThat(accepts(first, member(TTL_MS).issue(auth, "root"))).isFalse();
  }

  @Test
  void timeCannotBeChangedOrRemoved() {
    String token = first.issue(auth, "root");
    hasOlderMember = true;

    for (String time : List.of("." + (nowMs + 1) + ".", ".0" + nowMs + ".", "..", ".")) {
      assertThat(accepts(first, token.replace("." + nowMs + ".", time))).as(time).isFalse();
    }
  }

  @Test
  void tokenWithoutATimeExpiresOnceNoOlderMemberIsLeft() {
    hasOlderMember = true;
    String token = first.issue(auth, "root");
    assertThat(token.split("\\.", -1)).hasSize(2);
    nowMs += 10 * TTL_MS;
    assertThat(accepts(first, token)).isTrue();

    hasOlderMember = false;
    assertThat(accepts(first, token)).isTrue();
    assertThat(accepts(second, token)).isFalse();
    nowMs += TTL_MS;
    assertThat(accepts(first, token)).isFalse();
  }

  @Test
  void memoryIsBoundedAndKeepsTheTokensInUse() {
    String idle = first.issue(auth, "root");
    nowMs++;
    String busy = first.issue(auth, "root");
    nowMs += TTL_MS - 2;
    assertThat(accepts(first, idle)).isTrue();
    for (int login = 0; login < 20_000; login++) {
      assertThat(accepts(first, busy) && accepts(first, first.issue(auth, "root"))).isTrue();
      nowMs++;
    }

    assertThat(accepts(first, idle)).isFalse();
  }
}
