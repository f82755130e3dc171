package conclave.simulator;

import conclave.protocol.EventType;

/**
 * Client processes whose code is not part of the simulator, such as the Java client with a recipe.
 * They run on {@link ClientMachine}s and send ZooKeeper's protocol to the members.
 */
public interface Workload {
  /** No client processes. */
  Workload NONE = new Workload() {};

  /** The number of machines. */
  default int machines() {
    return 0;
  }

  /** Starts a process on the machine: the first one, or another one after a crash. */
  default void start(ClientMachine machine) {}

  /** The machine's process has crashed. */
  default void ended(ClientMachine machine) {}

  /** A member has sent a watch event to the machine's process. */
  default void notified(ClientMachine machine, EventType type, String path) {}

  /** There are no more faults. */
  default void healed() {}

  /** What the processes must still achieve after the faults; empty if nothing. */
  default String missing() {
    return "";
  }

  /** Ends the sessions of the machine's process. */
  default void leave(ClientMachine machine) {}
}
