package conclave.failover;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Runs a {@link GracefulFailover} in a {@link SimulatedWorld}. A failover blocks while it waits,
 * but the simulation has only one thread. So a call without a response yet ends the failover with
 * an exception. When the response arrives, the failover restarts, and all earlier calls return
 * their recorded responses immediately.
 */
final class SimulatedFailover implements Controllers {
  private static final long STATUS_MS = 2_000;
  private static final long STOP_MS = 10_000;

  private static final class Suspended extends Error {
    private static final long serialVersionUID = 1;

    private Suspended() {
      super(null, null, false, false);
    }
  }

  private record Answer(long atMs, Object value) {}

  private final SimulatedWorld world;
  private final SimulatedNode home;
  private final boolean inController;
  private final int homeLife;
  private final String target;
  private final GracefulFailover failover;
  private final List<Answer> answers = new ArrayList<>();
  private int taken;
  private boolean suspended;
  private long nowMs;
  private boolean over;

  /**
   * @param home the node whose configuration the failover uses
   * @param inController whether the controller of that node runs the failover; false for an
   *     operator
   */
  SimulatedFailover(
      SimulatedWorld world, SimulatedNode home, boolean inController, SimulatedNode target) {
    this.world = world;
    this.home = home;
    this.inController = inController;
    homeLife = home.life;
    this.target = home.nameOf(target);
    failover =
        new GracefulFailover(
            new FailoverConfig(
                Path.of(home.name + ".yaml"),
                "",
                "",
                null,
                null,
                home.nodeConfigs(),
                null,
                Map.of(),
                List.of(),
                new FailoverConfig.Election(0, 0, 0, 0, STOP_MS),
                ""),
            this);
    answers.add(new Answer(world.nowMs, null));
  }

  SimulatedFailover start() {
    world.note(inController ? home.name : "an operator", "fails over to", target, "of", home.name);
    proceed();
    return this;
  }

  private void proceed() {
    taken = 0;
    suspended = false;
    next();
    try {
      failover.to(target, this::note);
      world.gracefulFailovers++;
      over = true;
    } catch (Suspended e) {
      return;
    } catch (ControlException e) {
      note(e.getMessage());
      over = true;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void note(String line) {
    if (taken == answers.size()) {
      world.note("failover:", line);
    }
  }

  private Object next() {
    Answer answer = answers.get(taken++);
    nowMs = answer.atMs();
    return answer.value();
  }

  boolean isOver() {
    return over;
  }

  void kill() {
    if (!over) {
      world.note("failover to", target, "is killed");
      over = true;
    }
  }

  /** Returns the response, or null after the time limit. */
  @SuppressWarnings("unchecked")
  private <T> T await(long withinMs, Consumer<Consumer<T>> request) {
    if (!suspended && taken < answers.size()) {
      return (T) next();
    }
    if (!suspended) {
      suspended = true;
      int wait = answers.size();
      request.accept(value -> end(wait, value));
      world.after(withinMs, () -> end(wait, null));
    }
    throw new Suspended();
  }

  private void end(int wait, Object value) {
    Runnable step =
        () -> {
          if (wait == answers.size() && !over) {
            answers.add(new Answer(world.nowMs, value));
            proceed();
          }
        };
    if (inController) {
      home.asController(homeLife, step);
    } else {
      step.run();
    }
  }

  private <T> void send(
      String controller, BiConsumer<SimulatedNode, Consumer<T>> request, Consumer<T> done) {
    SimulatedNode node = home.at(controller);
    world.after(
        world.upTo(20),
        () -> {
          if (!isLinked(node)) {
            return;
          }
          if (!node.alive) {
            done.accept(null);
            return;
          }
          request.accept(
              node,
              value ->
                  world.after(
                      world.upTo(20),
                      () -> {
                        if (isLinked(node)) {
                          done.accept(value);
                        }
                      }));
        });
  }

  private boolean isLinked(SimulatedNode node) {
    return node == home && inController || (node.isLinked() && (!inController || home.isLinked()));
  }

  private <T> T ask(
      String controller, long withinMs, BiConsumer<SimulatedNode, Consumer<T>> request)
      throws ControlException {
    T value = await(withinMs, done -> send(controller, request, done));
    if (value == null) {
      throw new ControlException("The controller at " + controller + " doesn't answer.");
    }
    return value;
  }

  @Override
  public NodeStatus status(String controller) throws ControlException {
    return ask(controller, STATUS_MS, SimulatedNode::look);
  }

  @Override
  public ControlClient.Answer yield(String controller, String failover, long forMs, long withinMs)
      throws ControlException {
    return ask(
        controller,
        withinMs + STATUS_MS,
        (node, done) -> {
          node.serve(id -> new Input.Yield(id, failover, forMs), done);
          node.answerIn(withinMs, () -> done.accept(new ControlClient.Answer(false, true, "")));
        });
  }

  @Override
  public ControlClient.Answer take(String controller, long forMs, long withinMs)
      throws ControlException {
    return ask(
        controller, withinMs, (node, done) -> node.serve(id -> new Input.Take(id, forMs), done));
  }

  @Override
  public void release(List<String> controllers, String failover) {
    if (controllers.isEmpty()) {
      return;
    }
    int[] left = {controllers.size()};
    await(
        STATUS_MS,
        done ->
            controllers.forEach(controller ->
                this.<ControlClient.Answer>send(
                    controller,
                    (node, answered) ->
                        node.serve(id -> new Input.Yield(id, failover, 0), answered),
                    value -> {
                      if (--left[0] == 0) {
                        done.accept(value);
                      }
                    })));
  }

  @Override
  public long nowMs() {
    return nowMs;
  }

  @Override
  public void pause(long ms) {
    await(ms, done -> {});
  }
}
