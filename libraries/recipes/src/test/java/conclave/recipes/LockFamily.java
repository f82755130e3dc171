package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.BlockingClient;
import conclave.client.ConclaveClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Locks, semaphores, elections and barriers. */
final class LockFamily implements RecipeFamily {
  @Override
  public Map<String, Function<ConclaveClient, CompletableFuture<?>>> calls() {
    Map<String, Function<ConclaveClient, CompletableFuture<?>>> calls = new LinkedHashMap<>();
    calls.put("Lock", client -> new Lock(client, "/a").acquire());
    calls.put("Semaphore", client -> new Semaphore(client, "/a", 2).acquire());
    calls.put("ReadWriteLock read", client -> new ReadWriteLock(client, "/a").read().acquire());
    calls.put("ReadWriteLock write", client -> new ReadWriteLock(client, "/a").write().acquire());
    calls.put("ReentrantLock", client -> new ReentrantLock(client, "/a").acquire("me"));
    calls.put(
        "MultiLock",
        client ->
            new MultiLock(client, List.of(new Lock(client, "/a"), new Lock(client, "/b")))
                .acquire());
    calls.put("Barrier raise", client -> new Barrier(client, "/a").raise());
    calls.put("Barrier remove", client -> new Barrier(client, "/a").remove());
    calls.put("DoubleBarrier", client -> new DoubleBarrier(client, "/a", 2).enter());
    return calls;
  }

  @Override
  public Map<String, Function<ConclaveClient, Object>> standing() {
    Map<String, Function<ConclaveClient, Object>> standing = new LinkedHashMap<>();
    standing.put(
        "LeaderLatch",
        client -> {
          LeaderLatch latch = new LeaderLatch(client, "/a", "me");
          latch.start();
          return latch;
        });
    standing.put(
        "LeaderSelector",
        client -> {
          LeaderSelector selector =
              new LeaderSelector(
                  client, "/a", "me", term -> CompletableFuture.<Void>completedFuture(null));
          selector.start();
          return selector;
        });
    standing.put("LeaderLatch observe", client -> LeaderLatch.observe(client, "/a", leader -> {}));
    return standing;
  }

  @Override
  public Map<String, BlockingCall> blocking() {
    Map<String, BlockingCall> blocking = new LinkedHashMap<>();
    blocking.put("Lock lock", (client, path) -> new Lock(client, path).lock());
    blocking.put(
        "Lock tryLock", (client, path) -> new Lock(client, path).tryLock(Duration.ofSeconds(1)));
    blocking.put("ReentrantLock lock", (client, path) -> new ReentrantLock(client, path).lock());
    blocking.put(
        "ReadWriteLock lock", (client, path) -> new ReadWriteLock(client, path).read().lock());
    blocking.put("MultiLock lock", (client, path) -> both(client, path).lock());
    blocking.put("Semaphore lock", (client, path) -> new Semaphore(client, path, 2).lock());
    blocking.put(
        "Semaphore tryLock",
        (client, path) -> new Semaphore(client, path, 2).tryLock(Duration.ofSeconds(1)));
    blocking.put(
        "LeaderLatch awaitLeadership", (client, path) -> latch(client, path).awaitLeadership());
    blocking.put(
        "Barrier pass",
        (client, path) -> {
          new Barrier(client, path).pass();
          return path;
        });
    blocking.put(
        "DoubleBarrier awaitEntered",
        (client, path) -> {
          new DoubleBarrier(client, path, 1).awaitEntered();
          return path;
        });
    blocking.put(
        "DoubleBarrier awaitLeft",
        (client, path) -> {
          new DoubleBarrier(client, path, 1).awaitLeft();
          return path;
        });
    return blocking;
  }

  private static MultiLock both(ConclaveClient client, String path) {
    Lock one = new Lock(client, path + "-1");
    return new MultiLock(client, List.of(one, new Lock(client, path + "-2"), one));
  }

  private static LeaderLatch latch(ConclaveClient client, String path) {
    return new LeaderLatch(client, path, "me");
  }

  @Override
  public Map<String, LimitedCall> limited() {
    Map<String, LimitedCall> limited = new LinkedHashMap<>();
    limited.put("Lock", (client, path, within) -> new Lock(client, path).tryAcquire(within));
    limited.put(
        "ReadWriteLock",
        (client, path, within) -> new ReadWriteLock(client, path).write().tryAcquire(within));
    limited.put(
        "Semaphore", (client, path, within) -> new Semaphore(client, path, 2).tryAcquire(within));
    limited.put(
        "Barrier awaitRemoval",
        (client, path, within) -> new Barrier(client, path).awaitRemoval(within));
    limited.put(
        "DoubleBarrier enter",
        (client, path, within) -> new DoubleBarrier(client, path, 2).enter(within));
    limited.put(
        "DoubleBarrier leave",
        (client, path, within) -> {
          DoubleBarrier member = new DoubleBarrier(client, path, 2);
          member.enter();
          return member.leave(within);
        });
    return limited;
  }

  @Override
  public Map<String, Wait> waits() {
    Map<String, Wait> waits = new LinkedHashMap<>();
    waits.put(
        "Lock",
        (waiter, other, path) -> {
          new Lock(other, path).lock();
          return new Lock(waiter, path).acquire();
        });
    waits.put(
        "ReentrantLock",
        (waiter, other, path) -> {
          new Lock(other, path).lock();
          return new ReentrantLock(waiter, path).acquire("me");
        });
    waits.put(
        "ReadWriteLock read",
        (waiter, other, path) -> {
          new ReadWriteLock(other, path).write().lock();
          return new ReadWriteLock(waiter, path).read().acquire();
        });
    waits.put(
        "ReadWriteLock write",
        (waiter, other, path) -> {
          new ReadWriteLock(other, path).read().lock();
          return new ReadWriteLock(waiter, path).write().acquire();
        });
    waits.put(
        "MultiLock",
        (waiter, other, path) -> {
          new Lock(other, path + "-2").lock();
          return both(waiter, path).acquire();
        });
    waits.put(
        "Semaphore",
        (waiter, other, path) -> {
          new Semaphore(other, path, 1).lock();
          return new Semaphore(waiter, path, 1).acquire();
        });
    waits.put(
        "LeaderLatch",
        (waiter, other, path) -> {
          started(latch(other, path)).awaitLeadership();
          return started(latch(waiter, path)).elected();
        });
    waits.put(
        "LeaderLatch that isn't started", (waiter, other, path) -> latch(waiter, path).elected());
    waits.put(
        "Barrier",
        (waiter, other, path) -> {
          new Barrier(other, path).raise().join();
          return new Barrier(waiter, path).awaitRemoval();
        });
    waits.put(
        "DoubleBarrier enter", (waiter, other, path) -> new DoubleBarrier(waiter, path, 2).enter());
    waits.put(
        "DoubleBarrier leave",
        (waiter, other, path) -> {
          DoubleBarrier member = new DoubleBarrier(waiter, path, 2);
          CompletableFuture<Void> entered = member.enter();
          new DoubleBarrier(other, path, 2).awaitEntered();
          entered.join();
          return member.leave();
        });
    return waits;
  }

  private static LeaderLatch started(LeaderLatch latch) {
    latch.start();
    return latch;
  }

  @Override
  public Map<String, Callback> callbacks() {
    Map<String, Callback> callbacks = new LinkedHashMap<>();
    callbacks.put(
        "LeaderLatch onChange",
        new Election() {
          @Override
          public AutoCloseable start(ConclaveClient client, String path, List<Runnable> all) {
            LeaderLatch latch = latch(client, path);
            for (Runnable each : all) {
              latch.onChange(
                  new LeaderListener() {
                    @Override
                    public void elected(Held term) {
                      each.run();
                    }

                    @Override
                    public void deposed(Held term, Loss why) {
                      each.run();
                    }
                  });
            }
            return started(latch);
          }
        });
    callbacks.put(
        "LeaderLatch observe",
        new Election() {
          @Override
          public AutoCloseable start(ConclaveClient client, String path, List<Runnable> all) {
            all.forEach(each -> LeaderLatch.observe(client, path, leader -> each.run()));
            return started(latch(client, path));
          }
        });
    callbacks.put(
        "LeaderSelector",
        new Election() {
          @Override
          public AutoCloseable start(ConclaveClient client, String path, List<Runnable> all) {
            List<LeaderSelector> selectors = new ArrayList<>();
            for (Runnable each : all) {
              LeaderSelector selector =
                  new LeaderSelector(
                      client,
                      path,
                      "me",
                      term -> {
                        each.run();
                        return CompletableFuture.completedFuture(null);
                      });
              selector.start();
              selectors.add(selector);
            }
            return () -> selectors.forEach(LeaderSelector::close);
          }
        });
    return callbacks;
  }

  /** Deletes the leader's znode, so that another term begins. */
  private interface Election extends Callback {
    @Override
    default void trigger(BlockingClient other, String path, int time) {
      other
          .await(other.async().getChildren(path))
          .value()
          .ifPresent(children ->
              children
                  .names()
                  .forEach(name ->
                      other.await(
                          other.async().delete(path + "/" + name, ConclaveClient.ANY_VERSION))));
    }
  }

  @Override
  public Map<String, Rounds> rounds() {
    Map<String, Rounds> rounds = new LinkedHashMap<>();
    rounds.put(
        "Lock",
        new Rounds((client, path) -> {
          Lock lock = new Lock(client, path);
          return () -> inTurn(lock.acquire(), lock.acquire());
        }));
    rounds.put(
        "ReentrantLock",
        new Rounds((client, path) -> {
          ReentrantLock lock = new ReentrantLock(client, path);
          return () -> {
            try (Held outer = lock.lock();
                Held inner = lock.lock()) {
              assertThat(inner.token()).isEqualTo(outer.token());
            }
          };
        }));
    rounds.put(
        "ReadWriteLock",
        new Rounds((client, path) -> {
          ReadWriteLock lock = new ReadWriteLock(client, path);
          return () -> {
            inTurn(lock.read().acquire(), lock.write().acquire());
            inTurn(lock.write().acquire(), lock.read().acquire());
          };
        }));
    rounds.put(
        "MultiLock",
        new Rounds(
            List.of("-1", "-2"),
            (client, path) -> {
              MultiLock locks = both(client, path);
              return () -> {
                try (MultiLock.Locks held = locks.lock()) {
                  assertThat(held.each()).hasSize(3);
                }
              };
            }));
    rounds.put(
        "Semaphore",
        new Rounds(
            List.of("/locks", "/leases"),
            (client, path) -> {
              Semaphore semaphore = new Semaphore(client, path, 1);
              return () -> inTurn(semaphore.acquire(), semaphore.acquire());
            }));
    rounds.put(
        "LeaderLatch",
        new Rounds((client, path) ->
            () -> {
              try (LeaderLatch first = started(latch(client, path))) {
                long term = first.awaitLeadership().token();
                try (LeaderLatch second = started(latch(client, path))) {
                  CompletableFuture<Held> next = second.elected();
                  first.close();
                  assertThat(RecipeTest.soon(next).token()).isGreaterThan(term);
                }
              }
            }));
    rounds.put(
        "LeaderSelector",
        new Rounds((client, path) ->
            () -> {
              CompletableFuture<Long> worked = new CompletableFuture<>();
              try (LeaderSelector selector =
                  new LeaderSelector(
                      client,
                      path,
                      "me",
                      term -> {
                        worked.complete(term.token());
                        return new CompletableFuture<Void>();
                      })) {
                selector.start();
                assertThat(RecipeTest.soon(worked)).isPositive();
              }
            }));
    rounds.put(
        "Barrier",
        new Rounds(
            List.of(),
            (client, path) -> {
              Barrier barrier = new Barrier(client, path);
              return () -> {
                RecipeTest.soon(barrier.raise());
                CompletableFuture<Void> passed = barrier.awaitRemoval();
                RecipeTest.soon(barrier.remove());
                RecipeTest.soon(passed);
              };
            }));
    rounds.put(
        "DoubleBarrier",
        new Rounds(
            List.of(),
            (client, path) -> {
              DoubleBarrier one = new DoubleBarrier(client, path, 2);
              DoubleBarrier two = new DoubleBarrier(client, path, 2);
              return () -> {
                RecipeTest.soon(CompletableFuture.allOf(one.enter(), two.enter()));
                RecipeTest.soon(CompletableFuture.allOf(one.leave(), two.leave()));
              };
            }));
    return rounds;
  }

  /**
   * Expects two grants, the later one with the greater token. A cut connection may have changed
   * their order.
   */
  private static void inTurn(CompletableFuture<Held> one, CompletableFuture<Held> other)
      throws Exception {
    RecipeTest.soon(CompletableFuture.anyOf(one, other));
    CompletableFuture<Held> first = one.isDone() ? one : other;
    try (Held held = RecipeTest.soon(first)) {
      for (int i = 0; i < 10; i++) {
        assertThat(held.lost()).isNotNull();
      }
      held.close();
      Held next = RecipeTest.soon(first == one ? other : one);
      assertThat(next.token()).isGreaterThan(held.token());
      next.close();
    }
  }
}
