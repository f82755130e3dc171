package conclave.server.loop;

/** The two clocks of a process. */
public interface Clock {

  /** The clocks of the operating system. */
  Clock SYSTEM =
      new Clock() {
        @Override
        public long nanos() {
          return System.nanoTime();
        }

        @Override
        public long wallMs() {
          return System.currentTimeMillis();
        }
      };

  /** Monotonic nanoseconds, for timeouts and latencies. */
  long nanos();

  /** Milliseconds since 1970, for example for a znode's ctime. */
  long wallMs();

  /** Monotonic milliseconds. */
  default long monotonicMs() {
    return nanos() / 1_000_000;
  }
}
