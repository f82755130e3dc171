package conclave.simulator;

import conclave.simulator.Randoms.Purpose;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A simulated network between machines, which are numbered from 0. Each direction between two
 * machines has its own delay and bandwidth, and can fail alone.
 *
 * <p>As with TCP, the messages of a connection arrive in order or not at all. While a direction is
 * cut, they are held up; they arrive after that, unless the connection was closed meanwhile. The
 * opposite direction still delivers, but its sender's buffer gets room only from a proxy.
 */
final class Network {

  /** The timeout for connecting to a machine that doesn't answer. */
  static final long CONNECT_TIMEOUT_US = 5 * Scheduler.SECOND;

  /** Linux repeats a SYN after this time, and then after twice the time before. */
  private static final long FIRST_SYN_RETRY_US = Scheduler.SECOND;

  /** More than the faults of a simulation, each of which counts down once when it ends. */
  private static final int MANY_FAULTS = 1 << 20;

  private static final long RETRANSMISSION_US = 500 * Scheduler.MS;

  /** Whether a machine accepts connections. */
  enum Reachable {
    YES,
    /** No process listens, and the machine says so. */
    REFUSED,
    /** The machine is off and doesn't answer. */
    SILENT
  }

  /** The server side of a machine. */
  interface Listener {
    default Reachable reachable() {
      return Reachable.YES;
    }

    /** Accepts a connection, and returns the receiver of its messages; or closes it. */
    default @Nullable Handler accepted(End end, Object port) {
      throw new IllegalStateException("clients accept no connections");
    }
  }

  /** Receives what arrives at one end of a connection. */
  interface Handler {
    void received(Object message);

    /** The other side has closed the connection, or it has failed. Nothing follows. */
    void closed();
  }

  /** Receives the near end of a new connection, or null if the attempt has failed. */
  interface Connected {
    @Nullable Handler connected(@Nullable End end);
  }

  /** Ports of a machine whose packets are dropped. */
  private record PortCut(int machine, Predicate<Object> ports) {}

  /** One direction between two machines. */
  private final class Direction {
    final SplittableRandom random;
    final long baseUs;
    final List<Stream> stalled = new ArrayList<>();

    /** Connections with a message that is being transmitted slowly. */
    final Set<Stream> slowed = new LinkedHashSet<>();

    /** Connections of the opposite direction whose acknowledgements a cut holds up. */
    final Set<Stream> unacknowledged = new LinkedHashSet<>();

    int cuts;

    /** Bytes per second during a fault; else 0. */
    long bandwidth;

    int slow;

    Direction(SplittableRandom random, long baseUs) {
      this.random = random;
      this.baseUs = baseUs;
    }

    long delayUs() {
      long jitter = baseUs + 50;
      // Mostly close to the minimum, sometimes much more.
      long delay = baseUs + random.nextLong(jitter);
      return random.nextInt(64) == 0 ? delay + random.nextLong(20 * Scheduler.MS) : delay;
    }

    void unlimit() {
      slow = 0;
      bandwidth = 0;
      slowed.forEach(Stream::arriveNow);
      slowed.clear();
    }
  }

  /**
   * A message in flight.
   *
   * @param earliestUs when it would arrive with unlimited bandwidth
   */
  private record Sent(Object message, int bytes, long earliestUs) {}

  /** One direction of a connection. */
  private final class Stream {
    final Direction direction;
    final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
    final End to;
    long lastArrivalUs;

    /** What the sender's TCP keeps: the messages in flight, and those without acknowledgement. */
    int keptMessages;

    long keptBytes;

    /** The bytes that have arrived without acknowledgement. */
    long arrivedBytes;

    /** The machine that has opened the connection, if it leads to a quorum port; else -1. */
    int learner = -1;

    Runnable onAcknowledged = () -> {};

    /** Counts the scheduled arrivals; only the last one is valid. */
    int arrivals;

    boolean scheduled;
    boolean dead;
    BooleanSupplier isPortCut = () -> false;

    Stream(Direction direction, End to) {
      this.direction = direction;
      this.to = to;
    }

    void send(Object message, int bytes) {
      inFlight.addLast(new Sent(message, bytes, scheduler.nowUs() + direction.delayUs()));
      keptMessages++;
      keptBytes += bytes;
      schedule();
    }

    /** Schedules the arrival of the first message, by the current bandwidth. */
    void schedule() {
      Sent next = inFlight.peekFirst();
      if (!scheduled && !dead && next != null) {
        scheduled = true;
        long rate = direction.bandwidth > 0 ? direction.bandwidth : bandwidth;
        long transmissionUs = rate > 0 ? next.bytes() * Scheduler.SECOND / rate : 1;
        lastArrivalUs = Math.max(next.earliestUs(), lastArrivalUs + transmissionUs);
        if (rate > 0) {
          lastArrivalUs = Math.max(lastArrivalUs, scheduler.nowUs() + transmissionUs);
          countTransmission(learner, transmissionUs);
        }
        if (direction.bandwidth > 0) {
          direction.slowed.add(this);
        }
        scheduleArrival();
      }
    }

    private void scheduleArrival() {
      int arrival = ++arrivals;
      scheduler.at(
          lastArrivalUs,
          () -> {
            if (arrival == arrivals) {
              arrive();
            }
          });
    }

    /** The bandwidth is unlimited again: the first message arrives at once. */
    void arriveNow() {
      Sent next = inFlight.peekFirst();
      long soonUs = scheduler.nowUs() + 1;
      if (scheduled && next != null && lastArrivalUs > soonUs) {
        lastArrivalUs = Math.max(next.earliestUs(), soonUs);
        scheduleArrival();
      }
    }

    void arrive() {
      scheduled = false;
      if (dead) {
        return;
      }
      if (direction.cuts > 0) {
        direction.stalled.add(this);
        return;
      }
      if (isPortCut.getAsBoolean()) {
        scheduled = true;
        scheduler.after(RETRANSMISSION_US, this::arrive);
        return;
      }
      Sent sent = inFlight.pollFirst();
      if (sent == null) {
        return;
      }
      arrivedBytes += sent.bytes();
      Direction back = to.out.direction;
      if (back.cuts > 0 && !hasProxies) {
        back.unacknowledged.add(this);
      } else {
        acknowledge();
      }
      schedule();
      if (sent.message() == END) {
        to.end();
      } else {
        to.arrived(sent.message());
      }
    }

    void acknowledge() {
      keptMessages = inFlight.size();
      keptBytes -= arrivedBytes;
      arrivedBytes = 0;
      onAcknowledged.run();
    }
  }

  /** One side of a connection. */
  final class End {
    private final int machine;
    private final End peer;
    private final Stream out;
    private @Nullable Handler handler;
    private boolean open = true;

    /** The connection is broken, and this side hasn't been notified. */
    private boolean broken;

    private boolean keepsAlive;

    /**
     * @param peer the other side; null to create it
     */
    private End(int machine, int peerMachine, @Nullable End peer) {
      this.machine = machine;
      this.peer = peer != null ? peer : new End(peerMachine, machine, this);
      this.out = new Stream(directions[machine][peerMachine], this.peer);
    }

    /** The id of the member at the other end. */
    long peerSid() {
      return peer.machine + 1L;
    }

    /**
     * Lets TCP probe the connection each second, and give it up after the timeout for connecting.
     */
    void keepAlive() {
      keepsAlive = true;
      if (broken) {
        breakSilently();
      }
    }

    private void breakSilently() {
      broken = true;
      if (keepsAlive && open) {
        for (long us = Scheduler.SECOND; us < CONNECT_TIMEOUT_US; us += Scheduler.SECOND) {
          scheduler.after(us, this::noticeBreak);
        }
        scheduler.after(CONNECT_TIMEOUT_US, this::end);
      }
    }

    /** The number of sent messages that the other side's TCP has not acknowledged. */
    int inFlight() {
      return out.keptMessages;
    }

    long bytesInFlight() {
      return out.keptBytes;
    }

    /** Sets what happens whenever a message of this end is acknowledged. */
    void onAcknowledged(Runnable listener) {
      out.onAcknowledged = listener;
    }

    void send(Object message, int bytes) {
      if (!open) {
        return;
      }
      if (broken) {
        noticeBreak();
      } else {
        out.send(message, bytes);
      }
    }

    /**
     * Closes this end.
     *
     * @param silently whether the other side isn't notified, because the machine is off
     */
    void end(boolean silently) {
      if (silently) {
        vanish();
      } else {
        close();
      }
    }

    /** Closes this end. The other side first receives what was sent. */
    void close() {
      if (open) {
        open = false;
        if (!broken) {
          out.send(END, 1);
        }
      }
    }

    /** The machine is off, so the other side isn't notified. */
    void vanish() {
      open = false;
      peer.breakSilently();
      kill();
    }

    private void kill() {
      out.dead = true;
      peer.out.dead = true;
    }

    /** The other machine resets the unknown connection, if it answers. */
    private void noticeBreak() {
      Direction there = out.direction;
      Direction back = peer.out.direction;
      scheduler.after(
          there.delayUs() + back.delayUs(),
          () -> {
            if (there.cuts == 0
                && back.cuts == 0
                && listeners.get(peer.machine).reachable() != Reachable.SILENT) {
              end();
            }
          });
    }

    private void arrived(Object message) {
      if (open && handler != null) {
        handler.received(message);
      }
    }

    private void end() {
      if (open) {
        open = false;
        if (handler != null) {
          handler.closed();
        }
      }
    }
  }

  private static final Object END = new Object();

  final Addresses addresses;

  private final Scheduler scheduler;
  private final List<Listener> listeners = new ArrayList<>();
  private final Direction[][] directions;
  private final List<End> ends = new ArrayList<>();
  private final List<PortCut> portCuts = new ArrayList<>();
  private final SplittableRandom random;
  private final long bandwidth;
  private boolean hasProxies;

  /** For each machine: the sum of its times of transmission, and when the last one ends. */
  private final long[] transmissionUs;

  private final long[] transmitsUntilUs;

  /**
   * @param machines the number of machines
   * @param minDelayUs about the minimum delay between two machines
   * @param bandwidth of each connection, in bytes per second; 0 for no limit
   */
  Network(Scheduler scheduler, Randoms randoms, int machines, long minDelayUs, long bandwidth) {
    this.bandwidth = bandwidth;
    this.transmissionUs = new long[machines];
    this.transmitsUntilUs = new long[machines];
    this.scheduler = scheduler;
    this.addresses = new Addresses(scheduler, randoms.of(Purpose.ADDRESSES, 0));
    this.random = randoms.of(Purpose.LINK, -1);
    this.directions = new Direction[machines][machines];
    for (int from = 0; from < machines; from++) {
      for (int to = 0; to < machines; to++) {
        SplittableRandom own = randoms.of(Purpose.LINK, from * 1000L + to);
        directions[from][to] = new Direction(own, minDelayUs + own.nextLong(minDelayUs + 1));
      }
    }
  }

  /** Puts a proxy into each connection. It acknowledges what it delivers, even during a cut. */
  void addProxies() {
    hasProxies = true;
  }

  /** Adds a machine, and returns its number. */
  int add(Listener listener) {
    listeners.add(listener);
    return listeners.size() - 1;
  }

  private void countTransmission(int machine, long forUs) {
    if (machine >= 0) {
      long fromUs = Math.max(scheduler.nowUs(), transmitsUntilUs[machine]);
      transmitsUntilUs[machine] = Math.max(fromUs, scheduler.nowUs() + forUs);
      transmissionUs[machine] += transmitsUntilUs[machine] - fromUs;
    }
  }

  /** For how long data has been in transmission between a learner and its leaders so far. */
  long transmissionUs(int machine) {
    return transmissionUs[machine] - Math.max(0, transmitsUntilUs[machine] - scheduler.nowUs());
  }

  // --- connections

  /** Tries to connect. */
  void connect(int from, int to, Object port, Connected result) {
    connect(from, to, port, result, 0);
  }

  private void connect(int from, int to, Object port, Connected result, long waitedUs) {
    Direction there = directions[from][to];
    Direction back = directions[to][from];
    long delayUs = there.delayUs();
    scheduler.after(
        delayUs,
        () -> {
          switch (reachable(from, to, port)) {
            case SILENT -> {
              long nextUs = Math.min(2 * waitedUs + FIRST_SYN_RETRY_US, CONNECT_TIMEOUT_US);
              scheduler.after(
                  nextUs - waitedUs - delayUs,
                  nextUs < CONNECT_TIMEOUT_US
                      ? () -> connect(from, to, port, result, nextUs)
                      : () -> result.connected(null));
            }
            case REFUSED -> scheduler.after(back.delayUs(), () -> result.connected(null));
            case YES -> establish(from, to, port, result);
          }
        });
  }

  /** Whether an attempt to connect would be answered at present. */
  Reachable reachable(int from, int to, Object port) {
    return directions[from][to].cuts > 0 || directions[to][from].cuts > 0 || isCut(to, port)
        ? Reachable.SILENT
        : listeners.get(to).reachable();
  }

  @SuppressWarnings("ReferenceEquality")
  private void establish(int from, int to, Object port, Connected result) {
    End near = new End(from, to, null);
    End far = near.peer;
    Stream back = far.out;
    back.isPortCut = () -> isCut(to, port);
    near.out.isPortCut = back.isPortCut;
    back.learner = port == SimulatedHost.QUORUM_PORT ? from : -1;
    near.out.learner = back.learner;
    // Messages must not arrive before the connection is established.
    long established = scheduler.nowUs() + back.direction.delayUs();
    back.lastArrivalUs = established;
    ends.removeIf(end -> !end.open && !end.peer.open);
    ends.add(near);
    far.handler = listeners.get(to).accepted(far, port);
    scheduler.at(
        established,
        () -> {
          near.handler = result.connected(near);
          if (near.handler == null) {
            near.close();
          }
        });
  }

  // --- faults

  void cut(int from, int to) {
    directions[from][to].cuts++;
  }

  void cutPorts(int machine, Predicate<Object> ports, long forMs) {
    PortCut cut = new PortCut(machine, ports);
    portCuts.add(cut);
    scheduler.after(forMs * Scheduler.MS, () -> portCuts.remove(cut));
  }

  private boolean isCut(int machine, Object port) {
    return !portCuts.isEmpty()
        && portCuts.stream().anyMatch(cut -> cut.machine == machine && cut.ports.test(port));
  }

  /** Cuts a direction until {@link #healAll}. */
  void cutForGood(int from, int to) {
    directions[from][to].cuts = Integer.MAX_VALUE / 2;
  }

  /** Ends one cut. What was held up arrives up to a second later, as by retransmission. */
  void heal(int from, int to) {
    Direction direction = directions[from][to];
    direction.cuts = Math.max(0, direction.cuts - 1);
    if (direction.cuts == 0) {
      for (Stream stream : direction.stalled) {
        if (!stream.scheduled) {
          stream.scheduled = true;
          scheduler.after(direction.random.nextLong(Scheduler.SECOND), stream::arrive);
        }
      }
      direction.stalled.clear();
      direction.unacknowledged.stream().filter(stream -> !stream.dead).forEach(Stream::acknowledge);
      direction.unacknowledged.clear();
    }
  }

  void slow(int from, int to, long bytesPerSecond) {
    Direction direction = directions[from][to];
    direction.slow++;
    direction.bandwidth = bytesPerSecond;
  }

  void unslow(int from, int to) {
    Direction direction = directions[from][to];
    direction.slow = Math.max(0, direction.slow - 1);
    if (direction.slow == 0) {
      direction.unlimit();
    }
  }

  /**
   * Breaks all connections between two machines. Each side is notified at a different time, or only
   * when it sends the next message.
   */
  void breakConnections(int a, int b) {
    for (End near : ends) {
      End far = near.peer;
      if (near.machine == a && far.machine == b || near.machine == b && far.machine == a) {
        near.kill();
        for (End end : List.of(near, far)) {
          if (end.open) {
            end.breakSilently();
            if (random.nextInt(3) > 0) {
              scheduler.after(random.nextLong(200 * Scheduler.MS), end::end);
            }
          }
        }
      }
    }
  }

  /** Lets the present faults last until they are healed completely. */
  void keepFaults() {
    // The timer of a cut removes only an equal one.
    portCuts.replaceAll(cut -> new PortCut(cut.machine, cut.ports::test));
    for (Direction[] from : directions) {
      for (Direction direction : from) {
        direction.cuts *= MANY_FAULTS;
        direction.slow *= MANY_FAULTS;
      }
    }
  }

  void healPorts(int machine) {
    portCuts.removeIf(cut -> cut.machine == machine);
  }

  /** Ends all faults of one direction. */
  void healCompletely(int from, int to) {
    Direction direction = directions[from][to];
    direction.unlimit();
    if (direction.cuts > 0) {
      direction.cuts = 1;
      heal(from, to);
    }
  }

  /** Ends all faults. */
  void healAll() {
    portCuts.clear();
    addresses.healAll();
    for (int from = 0; from < directions.length; from++) {
      for (int to = 0; to < directions.length; to++) {
        healCompletely(from, to);
      }
    }
  }
}
