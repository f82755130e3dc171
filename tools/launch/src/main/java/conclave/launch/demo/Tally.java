package conclave.launch.demo;

/** A stored number that one client increases. All methods block. */
interface Tally extends AutoCloseable {
  /** Adds 1 exactly once, also if an answer is lost. */
  void increment() throws InterruptedException;

  /** Returns the committed number. */
  long read();

  @Override
  default void close() {}
}
