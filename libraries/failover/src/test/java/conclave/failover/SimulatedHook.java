package conclave.failover;

/**
 * The process of a hook. Between its steps, the hook can be frozen or killed, and the service can
 * be restarted. Each step acts on the current service process.
 */
final class SimulatedHook {
  static final int TIMEOUT_MS = 3_000;

  private final SimulatedWorld world;
  private final SimulatedNode node;
  private final int life;
  final Action.RunHook run;
  private boolean killed;
  private boolean reported;

  SimulatedHook(SimulatedWorld world, SimulatedNode node, Action.RunHook run) {
    this.world = world;
    this.node = node;
    this.run = run;
    life = node.life;
  }

  void start() {
    world.after(
        TIMEOUT_MS,
        () ->
            node.asController(
                life,
                () -> {
                  if (!reported) {
                    end();
                    report(Ending.TIMED_OUT);
                  }
                }));
    boolean slow = world.hooksFail && world.random.nextInt(10) == 0;
    step(slow ? TIMEOUT_MS * 10 : 200, this::check);
  }

  private void step(int withinMs, Runnable what) {
    world.after(world.upTo(withinMs), () -> node.asHook(this, what));
  }

  boolean isKilled() {
    return killed;
  }

  /** Ends the hook and its descendants, as its controller does. */
  void end() {
    killed |= !world.faults.contains(SimulatedWorld.Fault.HOOKS_SURVIVE_TIMEOUTS);
  }

  void kill() {
    killed = true;
  }

  /** A first step without effect, such as reading the token that the service has stored. */
  private void check() {
    if (!node.service.up || (world.hooksFail && world.random.nextInt(30) == 0)) {
      report(Ending.FAILED);
    } else if (world.hooksLie && world.random.nextInt(15) == 0) {
      world.note(node.name, "hook reports success without effect:", run.transition());
      node.disturb();
      report(Ending.DONE);
    } else {
      step(100, this::change);
      // Inject a fault at the most critical moment: between checking the token and changing the
      // service.
      if (world.strikes && world.random.nextInt(10) == 0) {
        node.freeze();
        world.after(world.upTo(25_000), node::thaw);
      }
    }
  }

  private void change() {
    if (!node.service.up) {
      report(Ending.FAILED);
    } else if (run.transition() == Transition.FOLLOW) {
      report(Ending.DONE);
    } else {
      send(run.transition() == Transition.BECOME_ACTIVE);
    }
  }

  /**
   * Sends the request to the service. The hook can fail afterwards, before or after it takes
   * effect.
   */
  private void send(boolean toActive) {
    int trouble = world.hooksFail ? world.random.nextInt(16) : -1;
    if (toActive && trouble < 2 && trouble >= 0) {
      node.service.promoteLate();
      if (trouble == 0) {
        step(TIMEOUT_MS, () -> report(Ending.FAILED));
      } else if (world.strikes && world.random.nextBoolean()) {
        node.crash();
        world.after(world.upTo(1_000), node::restart);
      }
      return;
    }
    Ending ending = trouble == 2 ? Ending.FAILED : Ending.DONE;
    node.service.receive(toActive, () -> node.asHook(this, () -> report(ending)));
  }

  void report(Ending ending) {
    if (!reported) {
      reported = true;
      if (ending != Ending.DONE) {
        node.disturb();
      }
      boolean trusted =
          ending == Ending.FAILED
              && world.faults.contains(SimulatedWorld.Fault.FAILURES_HAVE_NO_EFFECT);
      Ending believed = trusted ? Ending.NOT_STARTED : ending;
      node.input(life, new Input.HookEnded(run.id(), believed, ""));
    }
  }
}
