package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.client.FaultyServerSimulation;
import conclave.client.FaultyServerSimulation.Behaviour;
import conclave.protocol.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Time limits and closing the client, for all recipes, with faulty servers. */
class RecipeLimitsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  /**
   * The time for which a call with a time limit of zero may wait for replies: a third of the
   * session timeout.
   */
  private static final Duration FOR_ANSWERS = Duration.ofSeconds(10);

  private static FaultyServerSimulation simulation(Behaviour behaviour) {
    // Recipes repeat requests that an overloaded server refuses, so only the time limit ends a
    // call.
    return new FaultyServerSimulation(behaviour, ErrorCode.THROTTLED_OP);
  }

  @ParameterizedTest
  @EnumSource(Behaviour.class)
  @Tag("full")
  void timeLimitsHold(Behaviour behaviour) {
    List<String> late = new ArrayList<>();
    RecipeFamily.all(RecipeFamily::limited)
        .forEach((name, call) -> {
          for (Duration within : List.of(Duration.ZERO, Duration.ofMillis(1), SECOND)) {
            FaultyServerSimulation simulation = simulation(behaviour);
            CompletableFuture<?> result = call.run(simulation.connect(), "/a", within);
            simulation.pass((within.isZero() ? FOR_ANSWERS : within).plusMillis(10));
            if (name.equals("DoubleBarrier enter") && !within.isZero()) {
              simulation.pass(AttemptLoop.WITHDRAWAL_LIMIT);
            }
            if (!result.isDone()) {
              late.add(name + " within " + within);
            }
          }
        });
    assertThat(late).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(Behaviour.class)
  @Tag("full")
  void closingTheClientEndsEveryCall(Behaviour behaviour) {
    Map<String, Function<ConclaveClient, Object>> calls = RecipeFamily.all(RecipeFamily::standing);
    RecipeFamily.all(RecipeFamily::calls).forEach((name, call) -> calls.put(name, call::apply));
    List<String> endless = new ArrayList<>();
    calls.forEach((name, call) -> {
      for (int seconds : List.of(-1, 0, 1, 20)) {
        FaultyServerSimulation simulation = simulation(behaviour);
        ConclaveClient client = simulation.connect();
        if (seconds < 0) {
          close(simulation, client);
        }
        Object result = call.apply(client);
        if (seconds >= 0) {
          simulation.pass(Duration.ofSeconds(seconds));
          close(simulation, client);
        }
        simulation.pass(SECOND);
        if (result instanceof CompletableFuture<?> future && !future.isDone()) {
          endless.add(name + (seconds < 0 ? " after" : " " + seconds + " s before") + " the end");
        }
      }
    });
    assertThat(endless).isEmpty();
  }

  /** Such a call would deadlock the client. */
  @Test
  void waitingForAResultOnTheClientsThreadIsRefused() {
    Map<String, Function<ConclaveClient, Object>> calls = RecipeFamily.all(RecipeFamily::standing);
    RecipeFamily.all(RecipeFamily::calls).forEach((name, call) -> calls.put(name, call::apply));
    List<String> blocking = new ArrayList<>();
    calls.forEach((name, call) -> {
      FaultyServerSimulation simulation = simulation(Behaviour.SILENT);
      ConclaveClient client = simulation.connect();
      if (call.apply(client) instanceof CompletableFuture<?> result) {
        client
            .executor()
            .execute(() -> {
              try {
                result.get(1, TimeUnit.MILLISECONDS);
              } catch (IllegalStateException e) {
                return;
              } catch (Exception e) {
                // The call has blocked.
              }
              blocking.add(name);
            });
        simulation.pass(SECOND);
      }
    });
    assertThat(blocking).isEmpty();
  }

  private static void close(FaultyServerSimulation simulation, ConclaveClient client) {
    client.closeAsync();
    simulation.pass(Duration.ofSeconds(30));
  }
}
