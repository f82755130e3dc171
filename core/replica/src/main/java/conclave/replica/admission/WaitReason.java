package conclave.replica.admission;

/** Why a client's request waits in its event loop. */
public enum WaitReason {
  /** The client isn't read because the event loop has too many requests in process. */
  CAPACITY,
  /** The next write waits for ZooKeeper's {@link RequestThrottle}. */
  THROTTLE,
  /** The next read waits for the event loop's next turn. */
  TURN,
  /** The next write waits for the earlier ones, because they cause many watch events. */
  EVENTS,
  /** The next request waits because the tenant exceeds its quota. */
  QUOTA,
  /** The next read waits for {@link ReplyMemory}. */
  MEMORY,
  /** The next write waits for room in the queue of the audit log. */
  AUDIT,

  /** The member has no leader. Not even pings are answered, because they would prove a session. */
  NO_LEADER;

  int bit() {
    return 1 << ordinal();
  }
}
