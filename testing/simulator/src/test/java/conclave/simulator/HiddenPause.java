package conclave.simulator;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import conclave.replica.role.Replica;
import java.lang.reflect.Field;

/** Keeps a replica from ending its election pause, for a planted fault. */
final class HiddenPause {
  private HiddenPause() {}

  /** Lets the pause look inactive, and returns the task that continues it. */
  static Runnable hide(Replica replica) {
    Object pause = get(get(replica, "context"), "pause");
    Object deadlineMs = get(pause, "deadlineMs");
    setDeadline(pause, Long.MAX_VALUE);
    return () -> setDeadline(pause, deadlineMs);
  }

  private static Object get(Object owner, String name) {
    return assertDoesNotThrow(() -> field(owner, name).get(owner));
  }

  private static void setDeadline(Object pause, Object ms) {
    assertDoesNotThrow(() -> field(pause, "deadlineMs").set(pause, ms));
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
