package conclave.simulator;

import conclave.simulator.Randoms.Purpose;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * A simulated machine that runs one process of a {@link Workload} at a time. The process can be
 * paused, crash and lose its connections, but only between its tasks.
 */
public final class ClientMachine implements Network.Listener {

  /** Receives what happens to a connection. */
  public interface Receiver {
    void connected();

    /** The attempt to connect has failed. Nothing follows. */
    void refused();

    void received(byte[] bytes);

    /** The server has closed the connection, or it is broken. Nothing follows. */
    void closed();
  }

  /** A process's end of a connection. */
  public interface Connection {
    void send(byte[] bytes);

    /** Closes the connection, or ends the attempt to connect. The receiver isn't notified. */
    void close();
  }

  /**
   * A task of a paused process.
   *
   * @param timer whether it was scheduled by the process, and not caused by the network
   */
  private record Deferred(boolean timer, Runnable task) {}

  private final Scheduler scheduler;
  private final Network network;
  private final Workload workload;
  private final int number;
  private final int address;
  private final SplittableRandom random;
  private final long clockOffsetNanos;
  private final List<MachineConnection> connections = new ArrayList<>();
  private final ArrayDeque<Deferred> deferred = new ArrayDeque<>();

  private int process;
  private boolean running;
  private boolean ending;
  private boolean resuming;
  private long pausedUntilUs;

  ClientMachine(Ensemble ensemble, Workload workload, int number) {
    this.scheduler = ensemble.scheduler();
    this.network = ensemble.network();
    this.workload = workload;
    this.number = number;
    this.address = network.add(this);
    this.random = ensemble.randoms().of(Purpose.MACHINE, number);
    this.clockOffsetNanos = random.nextLong(1L << 50);
  }

  // --- for the process

  /** The machine's number; they count from 0. */
  public int number() {
    return number;
  }

  /** The number of processes that have run on this machine, with the current one. */
  public int process() {
    return process;
  }

  public long nanoTime() {
    return clockOffsetNanos + scheduler.nowUs() * 1_000;
  }

  public long currentTimeMs() {
    return Ensemble.EPOCH_MS + scheduler.nowUs() / Scheduler.MS;
  }

  /** Virtual time since the start of the simulation. For checks; a process can't know it. */
  public long virtualMs() {
    return scheduler.nowUs() / Scheduler.MS;
  }

  public SplittableRandom random() {
    return random;
  }

  /** Runs a task after a delay, unless the process has ended by then. */
  public void after(long delayNanos, Runnable task) {
    int of = process;
    scheduler.after(Math.max(1, (delayNanos + 999) / 1_000), () -> run(of, true, task));
  }

  /** Connects to the client port of a member; members count from 0. */
  public Connection connect(int member, Receiver receiver) {
    MachineConnection connection = new MachineConnection(this, process, receiver);
    connections.removeIf(MachineConnection::isClosed);
    connections.add(connection);
    network.connect(address, member, SimulatedHost.CLIENT_PORT, connection::connected);
    return connection;
  }

  public boolean isRunning() {
    return running;
  }

  /** Adds a line to the trace. */
  public void log(Supplier<String> message) {
    scheduler.log(() -> this + " " + message.get());
  }

  /** Reports a broken guarantee. The simulation ends with the current task. */
  public void fail(String guarantee, String details) {
    scheduler.fail(new Violation(guarantee, details));
  }

  // --- for the simulation

  void start() {
    if (!running && !ending) {
      running = true;
      process++;
      log(() -> "starts");
      run(process, true, () -> workload.start(this));
    }
  }

  /**
   * Ends the process, and starts another one later.
   *
   * @param silently whether the servers aren't notified, as after a power cut
   */
  void kill(boolean silently, long downMs) {
    if (!running) {
      return;
    }
    log(() -> "crashes");
    running = false;
    deferred.clear();
    pausedUntilUs = 0;
    connections.forEach(connection -> connection.end(silently));
    connections.clear();
    workload.ended(this);
    scheduler.after(downMs * Scheduler.MS, this::start);
  }

  void pause(long forMs) {
    pausedUntilUs = Math.max(pausedUntilUs, scheduler.nowUs() + forMs * Scheduler.MS);
  }

  void breakConnections() {
    connections.forEach(MachineConnection::interrupt);
    connections.clear();
  }

  /** Ends a pause, and starts a process if none runs. */
  void heal() {
    pausedUntilUs = 0;
    resumeLater();
    start();
  }

  /** Lets the process end its sessions, and starts no other one. */
  void end() {
    ending = true;
    after(0, () -> workload.leave(this));
  }

  int address() {
    return address;
  }

  Workload workload() {
    return workload;
  }

  private boolean isPaused() {
    return scheduler.nowUs() < pausedUntilUs;
  }

  /** Runs a task that the network has caused, if that process still runs. */
  void run(int of, Runnable task) {
    run(of, false, task);
  }

  private void run(int of, boolean timer, Runnable task) {
    if (!running || of != process) {
      return;
    }
    if (isPaused() || !deferred.isEmpty()) {
      deferred.addLast(new Deferred(timer, task));
      resumeLater();
    } else {
      task.run();
    }
  }

  private void resumeLater() {
    if (!resuming && !deferred.isEmpty()) {
      resuming = true;
      scheduler.at(pausedUntilUs, this::resume);
    }
  }

  private void resume() {
    if (!isPaused() && deferred.size() > 1 && random.nextBoolean()) {
      // After a pause, a process may run its timers first, or read its sockets first.
      List<Deferred> all = List.copyOf(deferred);
      deferred.clear();
      all.stream().filter(Deferred::timer).forEach(deferred::addLast);
      all.stream().filter(each -> !each.timer()).forEach(deferred::addLast);
    }
    runNext();
  }

  /** Runs one deferred task at a time, so that anything can happen in between. */
  private void runNext() {
    resuming = false;
    if (isPaused()) {
      resumeLater();
      return;
    }
    Deferred first = deferred.pollFirst();
    if (first != null) {
      first.task().run();
    }
    if (!deferred.isEmpty() && !resuming) {
      resuming = true;
      scheduler.after(1 + random.nextLong(20), this::runNext);
    }
  }

  @Override
  public String toString() {
    return "machine " + number;
  }
}
