package conclave.client;

import conclave.simulator.ClientMachine;
import java.util.random.RandomGenerator;

/** The time, randomness and network of a simulated client. */
interface Machine {
  long nanoTime();

  long currentTimeMs();

  RandomGenerator random();

  /** Runs a task after a delay. */
  void after(long delayNanos, Runnable task);

  /** Connects to the client port of a server; servers count from 0. */
  ClientMachine.Connection connect(int server, ClientMachine.Receiver socket);

  /** A machine of the simulator. */
  static Machine of(ClientMachine machine) {
    return new Machine() {
      @Override
      public long nanoTime() {
        return machine.nanoTime();
      }

      @Override
      public long currentTimeMs() {
        return machine.currentTimeMs();
      }

      @Override
      public RandomGenerator random() {
        return machine.random();
      }

      @Override
      public void after(long delayNanos, Runnable task) {
        machine.after(delayNanos, task);
      }

      @Override
      public ClientMachine.Connection connect(int server, ClientMachine.Receiver socket) {
        return machine.connect(server, socket);
      }
    };
  }
}
