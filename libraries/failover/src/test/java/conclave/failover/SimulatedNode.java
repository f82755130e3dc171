package conclave.failover;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A node of a {@link SimulatedWorld}, with a controller, its hooks and a service. */
final class SimulatedNode {
  private static final int REQUEST_TIMEOUT_MS = 2_000;

  private final SimulatedWorld world;
  final String name;
  private final int number;
  private final int size;
  private final long failBackAfterMs;
  private final SimulatedWorld.Naming naming;
  SimulatedService service;

  /** The number of machines or containers that have had this node's name so far. */
  private int machineNumber;

  private boolean inContainer;

  private FailoverMachine machine;
  private Roster roster;
  int life;
  boolean alive;
  boolean mayRestart = true;
  private boolean paused;
  private boolean frozen;
  private boolean linked = true;
  private long disturbedMs;
  private final Queue<Runnable> whilePaused = new ArrayDeque<>();
  private final List<Runnable> whileFrozen = new ArrayList<>();
  private final List<SimulatedHook> hooks = new ArrayList<>();
  private SimulatedFailover failingBack;
  private SimulatedEnsemble.Session session;
  private boolean sessionUp;

  /** The operation that waits for a response; 0 for none. */
  private long awaited;

  private final Set<Long> cancelled = new HashSet<>();
  private final Map<Long, Consumer<Action.Answer>> answers = new HashMap<>();

  SimulatedNode(
      SimulatedWorld world,
      int number,
      int size,
      long failBackAfterMs,
      SimulatedWorld.Naming naming) {
    this.world = world;
    this.number = number;
    this.size = size;
    this.failBackAfterMs = failBackAfterMs;
    this.naming = naming;
    name = "n" + number;
    service = new SimulatedService(world, name);
  }

  // --- configuration

  /** A node as this node's configuration describes it. */
  private Identity identity(int other) {
    boolean self = other == number;
    String host = "h" + other + (self && inContainer ? "-" + machineNumber : "");
    return switch (naming) {
      case UNIQUE -> identity("n" + other, host);
      case SAME_NAMES -> identity(self ? "local" : "other" + other, host);
      case SAME_ADDRESSES -> identity(self ? "local" : "other" + other, self ? "loopback" : host);
    };
  }

  private static Identity identity(String called, String host) {
    return new Identity(called, host + ":1", host + ":2");
  }

  private HostProof proof() {
    if (world.faults.contains(SimulatedWorld.Fault.HOSTS_ARE_NOT_PROVEN)) {
      return new HostProof("", "any", "");
    }
    boolean loopback = naming == SimulatedWorld.Naming.SAME_ADDRESSES;
    String host = number + "." + machineNumber;
    return inContainer
        ? new HostProof("boot" + host, "", "")
        : new HostProof("boot" + host, loopback ? "" : "place" + host, "machine" + host);
  }

  private Roster newRoster() {
    Identity self = identity(number);
    List<Identity> others = new ArrayList<>();
    Set<String> lessPreferred = new HashSet<>();
    for (int i = 1; i <= size; i++) {
      if (i != number) {
        others.add(identity(i));
        if (number < i) {
          lessPreferred.add(identity(i).node());
        }
      }
    }
    return new Roster(
        new Identity(self.node(), self.address(), self.controller(), "i" + world.newId(), proof()),
        others,
        lessPreferred);
  }

  private SimulatedNode find(String data) {
    String called = roster.nodeOf(data);
    return find(identity -> identity.node().equals(called));
  }

  private SimulatedNode find(Predicate<Identity> which) {
    for (int i = 1; i <= size; i++) {
      if (which.test(identity(i))) {
        return world.nodes.get("n" + i);
      }
    }
    return null;
  }

  /** Returns the node that has this controller address in this node's configuration. */
  SimulatedNode at(String controller) {
    return find(identity -> identity.controller().equals(controller));
  }

  /** Returns the name of another node in this node's configuration. */
  String nameOf(SimulatedNode other) {
    return identity(other.number).node();
  }

  List<NodeConfig> nodeConfigs() {
    return IntStream.rangeClosed(1, size)
        .mapToObj(this::identity)
        .map(one -> new NodeConfig(one.node(), one.address(), one.controller(), 0, Map.of()))
        .toList();
  }

  String data() {
    return roster.self().data();
  }

  FailoverMachine machine() {
    return machine;
  }

  @Override
  public String toString() {
    return name;
  }

  // --- controller process

  void start() {
    life++;
    alive = true;
    paused = false;
    whilePaused.clear();
    session = null;
    cancelled.clear();
    answers.clear();
    roster = newRoster();
    machine =
        new FailoverMachine(
            new MachineOptions(
                roster,
                1_000,
                2_000,
                100 * (number - 1),
                true,
                world.rolesAreReported,
                failBackAfterMs * number,
                0,
                10_000,
                SimulatedEnsemble.TIMEOUT_MS));
    disturb();
    world.note(name, "controller starts");
    checkHealth(life);
    ping(life);
    hearPause();
  }

  /** The time from which this node could be active; {@link Long#MAX_VALUE} if it can't. */
  long readySinceMs() {
    boolean ready = alive && !paused && !frozen && linked && service.isWell();
    if (!ready) {
      disturb();
    }
    return ready ? disturbedMs : Long.MAX_VALUE;
  }

  /** Records a fault that can prevent this node from being active. */
  void disturb() {
    disturbedMs = Math.max(disturbedMs, world.nowMs);
  }

  /** Runs a step of the controller's process, or delays it while the process is suspended. */
  void asController(int itsLife, Runnable what) {
    if (itsLife != life || !alive) {
      return;
    }
    if (paused || frozen) {
      whilePaused.add(() -> asController(itsLife, what));
    } else {
      what.run();
    }
  }

  void asHook(SimulatedHook hook, Runnable what) {
    if (hook.isKilled()) {
      return;
    }
    if (frozen) {
      whileFrozen.add(() -> asHook(hook, what));
    } else {
      what.run();
    }
  }

  void input(int itsLife, Input input) {
    asController(
        itsLife,
        () -> {
          List<Action> actions = machine.on(world.nowMs, input);
          if (!(input instanceof Input.Tick) || !actions.isEmpty()) {
            world.note(name, "<", input);
          }
          actions.forEach(this::carryOut);
          long wakeMs = machine.wakeAtMs();
          if (alive && wakeMs != Long.MAX_VALUE) {
            world.after(Math.max(1, wakeMs - world.nowMs), () -> tick(itsLife, wakeMs));
          }
        });
  }

  private void tick(int itsLife, long wakeMs) {
    if (machine.wakeAtMs() == wakeMs) {
      input(itsLife, new Input.Tick());
    }
  }

  private void checkHealth(int itsLife) {
    if (itsLife == life && alive) {
      HealthState state = service.check();
      ServiceState role = world.rolesAreReported ? service.role() : ServiceState.UNKNOWN;
      input(itsLife, new Input.Health(state, role, ""));
      world.after(700 + world.upTo(300), () -> asController(itsLife, () -> checkHealth(itsLife)));
    }
  }

  /** Kills the controller and its hooks, as a supervisor does. */
  void crash() {
    if (alive) {
      world.note(name, "controller is killed");
      if (!world.faults.contains(SimulatedWorld.Fault.HOOKS_SURVIVE_CONTROLLERS)) {
        killHooks();
      }
      alive = false;
      life++;
      whilePaused.clear();
      endFailingBack();
    }
  }

  /**
   * Starts the node on a new machine with the same name and addresses. The old machine is frozen.
   *
   * @return the service on the old machine
   */
  SimulatedService replaceMachine() {
    SimulatedService old = service;
    old.hang();
    crash();
    world.note(name, "gets a new machine");
    machineNumber++;
    service = new SimulatedService(world, name + " on its new machine");
    start();
    return old;
  }

  /** Restarts controller and service in a new container with a new address. */
  void replaceContainer() {
    service.kill();
    crash();
    world.note(name, "gets a new container");
    machineNumber++;
    inContainer = true;
    service.revive();
    start();
  }

  private void endFailingBack() {
    if (failingBack != null) {
      failingBack.kill();
    }
  }

  private void killHooks() {
    hooks.forEach(SimulatedHook::kill);
    hooks.clear();
  }

  void restart() {
    if (!alive && mayRestart) {
      start();
    }
  }

  void pause() {
    if (alive && !paused) {
      world.note(name, "controller is stopped by a signal");
      paused = true;
    }
  }

  void resume() {
    if (paused) {
      world.note(name, "controller continues");
      paused = false;
      runWaiting();
    }
  }

  private void runWaiting() {
    if (!paused && !frozen) {
      List<Runnable> waiting = List.copyOf(whilePaused);
      whilePaused.clear();
      waiting.forEach(Runnable::run);
    }
  }

  /** Freezes the whole machine, as a hypervisor can. */
  void freeze() {
    if (!frozen) {
      world.note(name, "machine freezes");
      frozen = true;
      service.hang();
    }
  }

  /** Resumes the machine. Its processes continue in random order. */
  void thaw() {
    if (frozen) {
      world.note(name, "machine continues");
      frozen = false;
      List<Runnable> waiting = new ArrayList<>(whileFrozen);
      whileFrozen.clear();
      waiting.add(service::move);
      waiting.add(this::runWaiting);
      Collections.shuffle(waiting, world.random);
      waiting.forEach(Runnable::run);
    }
  }

  void stop() {
    world.note(name, "controller is asked to stop");
    input(life, new Input.Stop());
  }

  void yieldFor(long ms) {
    disturbedMs = Math.max(disturbedMs, world.nowMs + ms);
    input(life, new Input.Yield(world.newId(), "", ms));
  }

  /** Handles a request. Concurrent requests are served in random order, as by separate threads. */
  void serve(LongFunction<Input> request, Consumer<ControlClient.Answer> asker) {
    int itsLife = life;
    asController(
        itsLife,
        () ->
            world.after(
                world.upTo(20),
                () -> {
                  long id = world.newId();
                  answers.put(
                      id,
                      answer ->
                          asker.accept(
                              new ControlClient.Answer(answer.granted(), answer.detail())));
                  input(itsLife, request.apply(id));
                }));
  }

  void answerIn(long ms, Runnable answer) {
    int itsLife = life;
    world.after(ms, () -> asController(itsLife, answer));
  }

  void look(Consumer<NodeStatus> asker) {
    int itsLife = life;
    input(itsLife, new Input.Tick());
    asController(itsLife, () -> asker.accept(status()));
  }

  private NodeStatus status() {
    String active = machine.active();
    String known = roster.nodeOf(active);
    return new NodeStatus(
        roster.self().node(),
        roster.self().address(),
        machine.elector(),
        machine.service(),
        machine.health(),
        machine.healthDetail(),
        known == null ? Identity.nodeOf(active) : known,
        machine.token(),
        machine.doing(),
        List.of(),
        machine.problem(),
        machine.pause());
  }

  boolean isLinked() {
    return linked;
  }

  void hearPause() {
    int itsLife = life;
    world.after(
        world.upTo(100),
        () -> {
          if (linked) {
            input(itsLife, new Input.Paused(world.failoverPaused, "by an operator"));
          }
        });
  }

  void repair() {
    heal();
    thaw();
    service.move();
    service.revive();
    resume();
    restart();
  }

  // --- connection with the ensemble

  void cut() {
    if (linked) {
      world.note(name, "cut off");
      linked = false;
      int itsLife = life;
      SimulatedEnsemble.Session its = session;
      // The client notices immediately if the connection is reset, else after a timeout.
      long noticedMs =
          world.random.nextBoolean() ? world.upTo(50) : SimulatedEnsemble.TIMEOUT_MS * 2 / 3;
      world.after(noticedMs, () -> asController(itsLife, () -> notice(its)));
    }
  }

  private void notice(SimulatedEnsemble.Session its) {
    if (!linked && its != null && its == session && sessionUp) {
      sessionUp = false;
      fail(life, its, "connection lost");
      input(life, new Input.SessionSuspended(its.generation, Integer.MAX_VALUE));
    }
  }

  private void fail(int itsLife, SimulatedEnsemble.Session its, String why) {
    awaited = 0;
    input(itsLife, new Input.OperationFailed(its.generation, why, false));
  }

  void heal() {
    if (!linked) {
      world.note(name, "connected again");
      linked = true;
      hearPause();
    }
  }

  /** Simulates the client's heartbeats and reconnects. */
  private void ping(int itsLife) {
    if (itsLife != life || !alive) {
      return;
    }
    world.after(SimulatedEnsemble.TIMEOUT_MS / 6, () -> asController(itsLife, () -> ping(itsLife)));
    SimulatedEnsemble.Session its = session;
    if (its == null || !linked) {
      return;
    }
    if (its.over) {
      session = null;
      input(itsLife, new Input.SessionLost(its.generation, "expired"));
    } else {
      its.heardMs = world.nowMs;
      if (!sessionUp) {
        sessionUp = true;
        fail(itsLife, its, "connection lost");
        input(itsLife, connected(its));
      }
    }
  }

  private static Input connected(SimulatedEnsemble.Session its) {
    return new Input.SessionConnected(its.generation, its.id, SimulatedEnsemble.TIMEOUT_MS);
  }

  void hear(SimulatedEnsemble.Session from, Input input) {
    int itsLife = life;
    world.after(
        world.upTo(20),
        () -> {
          if (linked && from == session) {
            input(itsLife, input);
          }
        });
  }

  // --- actions of the controller

  private void carryOut(Action action) {
    if (!(action instanceof Action.ReadLock)) {
      world.note(name, ">", action);
      int oneIn = action instanceof Action.RunHook ? 10 : 100;
      world.after(world.upTo(300), () -> world.strikeMaybe(this, oneIn));
    }
    int itsLife = life;
    if (action instanceof Action.OpenSession open) {
      open(open.generation());
    } else if (action instanceof Action.CloseSession) {
      close();
    } else if (action instanceof Action.RunHook run) {
      SimulatedHook hook = new SimulatedHook(world, this, run);
      hooks.removeIf(SimulatedHook::isKilled);
      hooks.add(hook);
      hook.start();
    } else if (action instanceof Action.CancelHook cancel) {
      for (SimulatedHook hook : hooks) {
        if (hook.run.id() == cancel.id()) {
          hook.end();
          world.after(world.upTo(20), () -> hook.report(Ending.CANCELLED));
        }
      }
    } else if (action instanceof Action.CheckRole check) {
      world.after(
          world.upTo(50), () -> input(itsLife, new Input.RoleSeen(check.id(), service.role(), "")));
    } else if (action instanceof Action.Fence fence) {
      fence(fence);
    } else if (action instanceof Action.CancelFencing cancel) {
      cancelled.add(cancel.id());
      world.after(
          world.upTo(3_000),
          () -> input(itsLife, new Input.FencingEnded(cancel.id(), false, "cancelled")));
    } else if (action instanceof Action.Answer answer) {
      Consumer<Action.Answer> asker = answers.remove(answer.requestId());
      if (asker != null) {
        world.after(world.upTo(20), () -> asker.accept(answer));
      }
    } else if (action instanceof Action.FailBack) {
      if (failingBack == null || failingBack.isOver()) {
        failingBack = world.failOver(this, true, this);
      }
    } else if (action instanceof Action.Exit exit) {
      // As FailoverController.close does.
      hooks.forEach(SimulatedHook::end);
      alive = false;
      life++;
      endFailingBack();
      world.orderlyExits += exit.clean() ? 1 : 0;
    } else if (!(action instanceof Action.Tell)) {
      operate(action);
    }
  }

  private void open(int generation) {
    int itsLife = life;
    world.after(
        world.upTo(50),
        () -> {
          if (!linked) {
            world.after(
                500, () -> input(itsLife, new Input.SessionLost(generation, "can't connect")));
            return;
          }
          asController(
              itsLife,
              () -> {
                session = world.ensemble.open(this, generation);
                sessionUp = true;
                input(itsLife, connected(session));
              });
        });
  }

  private void close() {
    SimulatedEnsemble.Session closed = session;
    session = null;
    world.after(
        world.upTo(20),
        () -> {
          // If the connection is cut, the session ends by its timeout.
          if (closed != null && linked && !closed.over) {
            closed.end();
          }
        });
  }

  private void operate(Action action) {
    SimulatedEnsemble.Session its = session;
    int itsLife = life;
    if (its == null || !sessionUp) {
      return;
    }
    long request = world.newId();
    awaited = request;
    // If the response gets lost, the request fails after the client's timeout.
    world.after(
        SimulatedEnsemble.TIMEOUT_MS,
        () -> {
          if (awaited == request && its == session) {
            fail(itsLife, its, "no answer");
          }
        });
    world.after(
        world.upTo(20),
        () -> {
          if (!linked || its.life != life || its.over) {
            return;
          }
          its.heardMs = world.nowMs;
          Input reply = world.ensemble.serve(its, action);
          world.after(
              world.upTo(20),
              () -> {
                if (linked && its == session) {
                  awaited = 0;
                  input(itsLife, reply);
                }
              });
        });
  }

  // --- fencing: a graceful request first, then a kill

  private void fence(Action.Fence fence) {
    world.fencings++;
    SimulatedNode old = find(fence.old());
    int itsLife = life;
    if (old == null || world.faults.contains(SimulatedWorld.Fault.FENCING_LIES)) {
      world.after(
          world.upTo(20),
          () -> input(itsLife, new Input.FencingEnded(fence.id(), old != null, "")));
      return;
    }
    boolean[] done = new boolean[1];
    Consumer<Boolean> next =
        granted -> {
          if (!done[0]) {
            done[0] = true;
            if (granted) {
              input(itsLife, new Input.FencingEnded(fence.id(), true, "graceful"));
            } else {
              asController(itsLife, () -> kill(fence, old));
            }
          }
        };
    if (old.alive && linked && old.linked && old.roster.isOfOtherMachine(fence.old())) {
      world.after(
          world.upTo(20),
          () ->
              input(
                  itsLife, new Input.FencingEnded(fence.id(), false, ControlServer.OTHER_MACHINE)));
      return;
    }
    if (!old.alive || !linked || !old.linked || !old.roster.isOfThisProcess(fence.old())) {
      world.after(world.upTo(20), () -> next.accept(false));
      return;
    }
    long request = world.newId();
    old.answers.put(
        request,
        answer -> {
          if (answer.detail().equals(ControlServer.NEWER_LOCK)) {
            done[0] = true;
            input(itsLife, new Input.FencingEnded(fence.id(), false, answer.detail()));
          } else {
            next.accept(answer.granted() || isWronglyTrusted(old, answer));
          }
        });
    int oldLife = old.life;
    world.after(
        world.upTo(20),
        () -> old.input(oldLife, new Input.StandDown(request, fence.token(), name)));
    world.after(REQUEST_TIMEOUT_MS, () -> next.accept(false));
  }

  private boolean isWronglyTrusted(SimulatedNode old, Action.Answer answer) {
    return world.faults.contains(SimulatedWorld.Fault.UNCERTAIN_NODES_STAND_DOWN)
        && answer.detail().equals("an attempt to become active may still take effect")
        && old.service.role() == ServiceState.STANDBY;
  }

  /** Kills controller, hooks and service. A supervisor restarts controller and service. */
  private void kill(Action.Fence fence, SimulatedNode old) {
    int itsLife = life;
    if (cancelled.contains(fence.id())) {
      return;
    }
    world.after(
        world.upTo(100),
        () -> {
          boolean works = world.random.nextDouble() < world.killsThatWork;
          if (works) {
            world.note(name, "kills", old.name);
            if (!world.faults.contains(SimulatedWorld.Fault.FENCING_SPARES_HOOKS)) {
              old.crash();
              old.killHooks();
              world.after(world.upTo(3_000), old::restart);
            }
            old.service.kill();
            world.after(world.upTo(3_000), old.service::revive);
          } else {
            disturb();
          }
          input(itsLife, new Input.FencingEnded(fence.id(), works, "kill"));
        });
  }
}
