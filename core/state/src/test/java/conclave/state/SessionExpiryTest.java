package conclave.state;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.state.SessionExpiry.Handle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class SessionExpiryTest {
  private static final long TICK = 2_000;

  @Example
  void thousandsOfSessionsExpireInSlices() {
    SessionExpiry expiry = new SessionExpiry(2_000);
    for (long id = 1; id <= 1_200; id++) {
      expiry.add(id, 3_000, 0);
    }
    assertThat(expire(expiry, 4_000)).hasSize(SessionExpiry.MAX_AT_ONCE);
    assertThat(expiry.isDue(4_000)).isTrue();
    assertThat(expire(expiry, 4_001)).hasSize(SessionExpiry.MAX_AT_ONCE);
    assertThat(expire(expiry, 4_002)).hasSize(200);
    assertThat(expiry.isDue(4_002)).isFalse();
    assertThat(expiry.isDue(1_000_000)).isFalse();
  }

  @Example
  void inactiveSessionExpiresOnceAtTheNextTick() {
    SessionExpiry expiry = new SessionExpiry(TICK);
    expiry.add(7, 4_000, 500);
    // (500 + 4000) / 2000 + 1 = 3 ticks
    assertThat(expire(expiry, 2_000)).isEmpty();
    assertThat(expire(expiry, 4_000)).isEmpty();
    assertThat(expire(expiry, 5_999)).isEmpty();
    assertThat(expire(expiry, 6_000)).containsExactly(7L);
    assertThat(expire(expiry, 8_000)).isEmpty();
    assertThat(expiry.isDue(1_000_000)).isFalse();
  }

  @Example
  void activityRestartsTheTimeout() {
    SessionExpiry expiry = new SessionExpiry(TICK);
    Handle handle = expiry.add(7, 4_000, 0);
    long now = 0;
    for (; now < 100_000; now += 1_000) {
      handle.touch(now);
      assertThat(expire(expiry, now)).isEmpty();
    }
    assertThat(expire(expiry, now + 1_000)).isEmpty();
    assertThat(expire(expiry, now + 3_000)).isEmpty();
    assertThat(expire(expiry, now + 5_000)).containsExactly(7L);
  }

  @Example
  void removedSessionDoesNotExpire() {
    SessionExpiry expiry = new SessionExpiry(TICK);
    Handle gone = expiry.add(7, 4_000, 0);
    expiry.add(8, 4_000, 0);
    expiry.remove(gone);
    expiry.remove(gone);
    for (long now = 0; now < 6_000; now += 1_000) {
      assertThat(expire(expiry, now)).isEmpty();
    }
    assertThat(expire(expiry, 6_000)).containsExactly(8L);
    assertThat(expiry.isDue(1_000_000)).isFalse();
  }

  @Example
  void changedTimeoutTakesEffect() {
    SessionExpiry expiry = new SessionExpiry(TICK);
    Handle handle = expiry.add(7, 4_000, 0);
    handle.timeoutMs(10_000);
    for (long now = 0; now < 12_000; now += 1_000) {
      assertThat(expire(expiry, now)).as("%d", now).isEmpty();
    }
    assertThat(expire(expiry, 12_000)).containsExactly(7L);
  }

  @Example
  void pauseOfTheProcessDoesNotExpireSessions() {
    SessionExpiry expiry = new SessionExpiry(TICK);
    expiry.add(7, 4_000, 0);
    Handle spoke = expiry.add(8, 4_000, 0);
    assertThat(expire(expiry, 2_000)).isEmpty();
    // The process is paused for a minute. Then it reads a heartbeat of one session, and checks.
    long now = 62_000;
    spoke.touch(now);
    assertThat(expire(expiry, now)).isEmpty();
    // The other session has as much time left as before the pause.
    List<Long> expired = new ArrayList<>();
    long at = 0;
    for (; expired.isEmpty(); now += 1_000) {
      expired.addAll(expire(expiry, now));
      at = now;
    }
    assertThat(expired).containsExactly(7L);
    assertThat(at).isBetween(64_000L, 68_000L);
    assertThat(spoke.heardMs()).isEqualTo(62_000);
  }

  /** Compares with a direct computation of the deadline, for any order of heartbeats and checks. */
  @Property(tries = 200)
  void expiryFollowsZooKeepersFormula(@ForAll long seed) {
    Random random = new Random(seed);
    SessionExpiry expiry = new SessionExpiry(TICK);
    Map<Long, Handle> handles = new HashMap<>();
    Map<Long, Long> heard = new HashMap<>();
    long now = random.nextInt(10_000);
    for (int i = 0; i < 300; i++) {
      now += random.nextInt(700);
      long id = random.nextInt(20);
      Handle handle = handles.get(id);
      if (handle == null) {
        handles.put(id, expiry.add(id, 4_000 + 500 * (int) id, now));
        heard.put(id, now);
      } else if (random.nextInt(30) == 0) {
        expiry.remove(handle);
        handles.remove(id);
      } else {
        handle.touch(now);
        heard.put(id, now);
      }
      List<Long> expected = new ArrayList<>();
      for (long known : handles.keySet()) {
        long deadline = ((heard.get(known) + 4_000 + 500 * known) / TICK + 1) * TICK;
        if (deadline <= now) {
          expected.add(known);
        }
      }
      List<Long> expired = expire(expiry, now);
      assertThat(expired).containsExactlyInAnyOrderElementsOf(expected);
      handles.keySet().removeAll(expired);
    }
  }

  private static List<Long> expire(SessionExpiry expiry, long nowMs) {
    return expiry.expire(nowMs, handle -> false, id -> false);
  }
}
