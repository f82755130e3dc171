package conclave.recipes;

import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.simulator.ClientMachine;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Processes that pass the same double barrier again and again. The barrier needs all of them. */
final class BarrierRoundsWorkload extends SimulatedWorkload {
  private static final int REQUIRED_AFTER_FAULTS = 3;

  /** What disturbs the members. */
  enum Trouble {
    /** Only the network's delays. */
    DELAYS,
    /** Members give up after about as long as an entry takes, and enter again. */
    TIME_LIMITS,
    /** Sessions and processes end, so that members miss rounds. Only progress is checked. */
    FAULTS
  }

  private final Trouble trouble;
  private final int rounds;

  /** For each member, the number of rounds that it has begun to enter, and to leave. */
  private final int[] entering;

  private final int[] leaving;

  BarrierRoundsWorkload(int machines, int members, Trouble trouble, int rounds) {
    super(machines, members);
    this.trouble = trouble;
    this.rounds = rounds;
    this.entering = new int[machines];
    this.leaving = new int[machines];
  }

  @Override
  ClientOptions options(SplittableRandom random) {
    return trouble == Trouble.FAULTS ? super.options(random) : ClientOptions.defaults();
  }

  @Override
  void work(ClientMachine machine, ConclaveClient client) {
    new Member(machine, client).nextRound();
  }

  private final class Member {
    private final ClientMachine machine;
    private final ConclaveClient client;
    private final DoubleBarrier barrier;

    Member(ClientMachine machine, ConclaveClient client) {
      this.machine = machine;
      this.client = client;
      this.barrier = new DoubleBarrier(client, "/step", machines());
    }

    void nextRound() {
      if (trouble == Trouble.FAULTS || entering[machine.number()] < rounds) {
        entering[machine.number()]++;
        enter(0);
      }
    }

    private void enter(int failures) {
      then(
          trouble == Trouble.TIME_LIMITS
              ? barrier.enter(Duration.ofMillis(machine.random().nextInt(10 << failures)))
              : barrier.enter().thenApply(passed -> true),
          passed -> {
            if (passed) {
              requireAll(entering, "entering waits for all members");
              soon(this::leave);
            } else {
              soon(() -> enter(Math.min(failures + 1, 8)));
            }
          });
    }

    private void leave() {
      leaving[machine.number()]++;
      then(
          barrier.leave(),
          left -> {
            requireAll(leaving, "all members pass a round, and leaving waits for them");
            user(machine).doneAfterFaults += isHealed() || trouble != Trouble.FAULTS ? 1 : 0;
            soon(this::nextRound);
          });
    }

    private void requireAll(int[] begun, String guarantee) {
      int round = begun[machine.number()];
      if (trouble != Trouble.FAULTS && Arrays.stream(begun).anyMatch(other -> other < round)) {
        machine.fail(guarantee, machine + " rounds=" + Arrays.toString(begun));
      }
    }

    private void soon(Runnable step) {
      if (trouble == Trouble.FAULTS) {
        later(machine, 300, step);
      } else if (machine.random().nextInt(4) == 0) {
        later(machine, 10, step);
      } else {
        step.run();
      }
    }

    private <T> void then(CompletableFuture<T> call, Consumer<T> next) {
      call.whenComplete((result, failure) -> {
        if (failure == null) {
          guarded(machine, () -> next.accept(result));
        } else if (!client.isEnded()) {
          failed(machine, "entering and leaving don't fail", failure);
        }
      });
    }
  }

  @Override
  public String missing() {
    int required = trouble == Trouble.FAULTS ? REQUIRED_AFTER_FAULTS : rounds;
    return users.stream().allMatch(user -> user.doneAfterFaults >= required)
        ? ""
        : "entering=" + Arrays.toString(entering) + " leaving=" + Arrays.toString(leaving);
  }
}
