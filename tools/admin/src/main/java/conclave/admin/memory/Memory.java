package conclave.admin.memory;

/** Accounts for the memory that depends on stored data. Thread-safe. */
public interface Memory {
  /** For a process that does one job at a time. */
  Memory UNLIMITED =
      new Memory() {
        @Override
        public long limitBytes() {
          return Long.MAX_VALUE;
        }

        @Override
        public void reserve(long moreBytes) {}

        @Override
        public boolean tryReserve(long moreBytes) {
          return true;
        }

        @Override
        public void release(long fewerBytes) {}
      };

  /** Estimates the memory of a string. */
  static long bytesOf(String text) {
    return 48L + text.length();
  }

  /** What all jobs may have together. */
  long limitBytes();

  /** Reserves more memory, or ends the job with an exception. */
  void reserve(long moreBytes);

  /** Reserves more memory if it is free. */
  boolean tryReserve(long moreBytes);

  void release(long fewerBytes);
}
