package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatTest {
  /** Close to the overflow, since System.nanoTime may overflow. */
  private static final long START = Long.MAX_VALUE - ms(1_500);

  private static long ms(long ms) {
    return TimeUnit.MILLISECONDS.toNanos(ms);
  }

  /** Returns when the client pings a server that never answers, and when it disconnects, in ms. */
  private static long[] silence(int timeoutMs) {
    Heartbeat heartbeat = new Heartbeat(timeoutMs, START);
    long now = START;
    long pinged = -1;
    while (!heartbeat.isTimeToDisconnect(now)) {
      if (heartbeat.isTimeToPing(now)) {
        heartbeat.pinged(now);
        pinged = pinged < 0 ? now - START : pinged;
      }
      now += heartbeat.nextCheckNanos(now);
    }
    return new long[] {
      TimeUnit.NANOSECONDS.toMillis(pinged), TimeUnit.NANOSECONDS.toMillis(now - START)
    };
  }

  @ParameterizedTest
  @CsvSource({
    "30000, 5000, 10000",
    "12000, 2000, 4000",
    "6000, 1000, 2000",
    "4000, 666, 1666",
    "3000, 500, 1500",
    "1200, 200, 800",
    "300, 50, 200",
    "600000, 10000, 200000"
  })
  void silentServerIsPingedThenAbandoned(int timeoutMs, long pingedMs, long leftMs) {
    assertThat(silence(timeoutMs)).containsExactly(pingedMs, leftMs);
  }

  @Test
  void idleServerThatAnswersPingsIsKept() {
    Heartbeat heartbeat = new Heartbeat(6_000, START);
    long now = START;
    int pings = 0;
    while (now - START < ms(60_000)) {
      assertThat(heartbeat.isTimeToDisconnect(now)).isFalse();
      if (heartbeat.isTimeToPing(now)) {
        pings++;
        heartbeat.pinged(now);
        // The longest pause that must not end the connection.
        heartbeat.received(now + ms(999));
        now += ms(999);
      }
      now += heartbeat.nextCheckNanos(now);
    }
    assertThat(pings).isBetween(28, 31);
  }

  @Test
  void idleClientPingsAServerThatSendsEvents() {
    Heartbeat heartbeat = new Heartbeat(6_000, START);
    long now = START;
    for (; now - START < ms(1_900); now += ms(100)) {
      heartbeat.received(now);
      assertThat(heartbeat.isTimeToPing(now)).isFalse();
    }
    now = START + ms(2_000);
    heartbeat.received(now);
    assertThat(heartbeat.isTimeToPing(now)).isTrue();
  }

  @Test
  void regularRepliesMakePingsUnnecessary() {
    Heartbeat heartbeat = new Heartbeat(6_000, START);
    for (long now = START; now - START < ms(10_000); now += ms(900)) {
      heartbeat.sent(now);
      heartbeat.received(now);
      assertThat(heartbeat.isTimeToPing(now + ms(899))).isFalse();
    }
  }

  @Test
  void pausedClientPingsBeforeItAbandonsTheServer() {
    Heartbeat heartbeat = new Heartbeat(6_000, START);
    long woken = START + ms(3_500);
    assertThat(heartbeat.isTimeToDisconnect(woken)).isFalse();
    assertThat(heartbeat.isTimeToPing(woken)).isTrue();
    heartbeat.pinged(woken);
    assertThat(heartbeat.isTimeToDisconnect(woken + ms(400))).isFalse();
    assertThat(heartbeat.isTimeToDisconnect(woken + ms(500)))
        .as("abandoned after two thirds of the session timeout")
        .isTrue();
  }
}
