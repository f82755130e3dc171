package conclave.replica.role;

import conclave.protocol.Zxid;
import conclave.protocol.security.SessionBinding;
import conclave.state.StateMachine;

/** Chooses where the ids of a process's sessions begin. */
final class SessionIds {
  /** More sessions than a process creates. */
  private static final long MAX_SESSIONS_OF_A_PROCESS = 1L << 32;

  private SessionIds() {}

  /**
   * Returns the first id for new sessions: the server id in the top byte, then the time, as in
   * ZooKeeper.
   *
   * <p>The calendar may have been set back since another start. So the ids of existing sessions are
   * skipped, and the history's length makes the ids differ from those of ended sessions.
   */
  static long first(int serverId, StateMachine state, long wallMs) {
    long zxid = state.lastAppliedZxid();
    long offset = (31 * Zxid.epoch(zxid) + Zxid.counter(zxid)) & 0xffff;
    long byCalendar = (long) serverId << 56 | wallMs << 24 >>> 8 | offset;
    long id = byCalendar;
    for (long stored : state.sessions().keySet()) {
      long known = SessionBinding.unmarked(stored, byCalendar);
      if (known >>> 56 == (serverId & 0xff) && known >= id) {
        id = known + MAX_SESSIONS_OF_A_PROCESS + (byCalendar & MAX_SESSIONS_OF_A_PROCESS - 1);
      }
    }
    return id;
  }
}
