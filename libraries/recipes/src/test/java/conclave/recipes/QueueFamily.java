package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.BlockingClient;
import conclave.client.ConclaveClient;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Queues, groups, names, publish and subscribe, tasks, partitions, counters and configuration. */
final class QueueFamily implements RecipeFamily {
  private static final byte[] DATA = {1};

  @Override
  public Map<String, Function<ConclaveClient, CompletableFuture<?>>> calls() {
    Map<String, Function<ConclaveClient, CompletableFuture<?>>> calls = new LinkedHashMap<>();
    calls.put("Queue offer", client -> new Queue(client, "/a").offer(DATA));
    calls.put("Queue take", client -> new Queue(client, "/a").take());
    calls.put("PriorityQueue", client -> new PriorityQueue(client, "/a").offer(DATA, 1));
    calls.put(
        "DelayQueue",
        client -> new DelayQueue(client, "/a").offer(DATA, Instant.parse("2030-01-01T00:00:00Z")));
    calls.put("ReliableQueue offer", client -> new ReliableQueue(client, "/a", "/b").offer(DATA));
    calls.put("ReliableQueue take", client -> new ReliableQueue(client, "/a", "/b").take());
    calls.put("GatheringQueue", client -> new GatheringQueue(client, "/a", 2).join(DATA));
    calls.put("Counter", client -> new Counter(client, "/a").increment());
    calls.put("AtomicValue", client -> AtomicValue.ofString(client, "/a", "").set("x"));
    calls.put(
        "Configuration",
        client -> new Configuration(client, "/a", "me").set(Setting.ofString("s", ""), "x"));
    calls.put("UniqueIds", client -> new UniqueIds(client, "/a", 10).next());
    calls.put("NamingService bind", client -> new NamingService(client, "/a").bind("b/c", "x"));
    calls.put(
        "NamingService uniqueName", client -> new NamingService(client, "/a").uniqueName("b", "x"));
    calls.put("Group follow", client -> new Group(client, "/a").start());
    calls.put("PublishSubscribe", client -> new PublishSubscribe(client, "/a").publish(DATA));
    calls.put(
        "TwoPhaseCommit propose",
        client ->
            new TwoPhaseCommit(client, "/a").propose(DATA, Set.of("b"), Duration.ofSeconds(1)));
    calls.put("TwoPhaseCommit recover", client -> new TwoPhaseCommit(client, "/a").recover());
    calls.put("TaskDistribution", client -> new TaskDistribution(client, "/a").submit(DATA));
    calls.put("PartitionGroup", client -> new PartitionGroup(client, "/a").declareTopic("t", 2));
    return calls;
  }

  @Override
  public Map<String, Function<ConclaveClient, Object>> standing() {
    Map<String, Function<ConclaveClient, Object>> standing = new LinkedHashMap<>();
    standing.put("Group join", client -> new Group(client, "/a").join("me", DATA));
    standing.put(
        "ServiceDiscovery",
        client ->
            new ServiceDiscovery(client, "/a").register(ServiceInstance.of("s", "10.0.0.1", 1)));
    standing.put(
        "ServiceProvider",
        client -> new ServiceDiscovery(client, "/a").provider("s", Strategy.roundRobin()).start());
    standing.put(
        "LivenessMonitor", client -> new LivenessMonitor(client, "/a", List.of("me")).start());
    standing.put("Queue take", client -> new Queue(client, "/a").take());
    standing.put(
        "ReliableQueue consume",
        client -> new ReliableQueue(client, "/a", "/b").consume(1, delivery -> done()));
    standing.put(
        "Configuration onChange",
        client ->
            new Configuration(client, "/a", "me").onChange(Setting.ofString("s", ""), x -> {}));
    standing.put(
        "AtomicValue onChange",
        client -> AtomicValue.ofString(client, "/a", "").onChange(value -> {}));
    standing.put(
        "NamingService follow", client -> new NamingService(client, "/a").follow("b", x -> {}));
    standing.put(
        "PublishSubscribe subscribe",
        client -> new PublishSubscribe(client, "/a").subscribe(message -> {}));
    standing.put(
        "PublishSubscribe subscribe by name",
        client ->
            new PublishSubscribe(client, "/a")
                .subscribe("me", PublishSubscribe.From.EARLIEST, message -> done()));
    standing.put(
        "TwoPhaseCommit participate",
        client -> new TwoPhaseCommit(client, "/a").participate("b", new Agreeing(() -> {})));
    standing.put(
        "TaskDistribution dispatch", client -> new TaskDistribution(client, "/a").dispatch("me"));
    standing.put(
        "TaskDistribution work",
        client ->
            new TaskDistribution(client, "/a")
                .work("me", 1, Runnable::run, job -> CompletableFuture.completedFuture(DATA)));
    standing.put(
        "PartitionGroup join",
        client -> new PartitionGroup(client, "/a").join("me", new Idle(() -> {})));
    return standing;
  }

  @Override
  public Map<String, BlockingCall> blocking() {
    Map<String, BlockingCall> blocking = new LinkedHashMap<>();
    blocking.put("Queue take", (client, path) -> new Queue(client, path).takeBlocking());
    blocking.put(
        "PriorityQueue take", (client, path) -> new PriorityQueue(client, path).takeBlocking());
    blocking.put("DelayQueue take", (client, path) -> new DelayQueue(client, path).takeBlocking());
    blocking.put(
        "ReliableQueue take",
        (client, path) -> new ReliableQueue(client, path, path + "-locks").takeBlocking());
    blocking.put("Counter add", (client, path) -> new Counter(client, path).addBlocking(1));
    blocking.put("UniqueIds next", (client, path) -> new UniqueIds(client, path, 9).nextBlocking());
    return blocking;
  }

  @Override
  public Map<String, LimitedCall> limited() {
    Map<String, LimitedCall> limited = new LinkedHashMap<>();
    limited.put("Queue", (client, path, within) -> new Queue(client, path).poll(within));
    limited.put(
        "PriorityQueue", (client, path, within) -> new PriorityQueue(client, path).poll(within));
    limited.put("DelayQueue", (client, path, within) -> new DelayQueue(client, path).poll(within));
    return limited;
  }

  @Override
  public Map<String, Wait> waits() {
    Map<String, Wait> waits = new LinkedHashMap<>();
    waits.put("Queue take", (waiter, other, path) -> new Queue(waiter, path).take());
    waits.put(
        "Queue poll",
        (waiter, other, path) -> new Queue(waiter, path).poll(Duration.ofMinutes(10)));
    waits.put("PriorityQueue", (waiter, other, path) -> new PriorityQueue(waiter, path).take());
    waits.put("DelayQueue", (waiter, other, path) -> new DelayQueue(waiter, path).take());
    waits.put(
        "ReliableQueue",
        (waiter, other, path) -> new ReliableQueue(waiter, path, path + "-locks").take());
    waits.put(
        "GatheringQueue", (waiter, other, path) -> new GatheringQueue(waiter, path, 2).join(DATA));
    waits.put(
        "Group when", (waiter, other, path) -> new Group(waiter, path).when(members -> false));
    waits.put(
        "Group join",
        (waiter, other, path) -> {
          new Group(other, path).join("me", DATA).join();
          return new Group(waiter, path).join("me", DATA);
        });
    waits.put(
        "TwoPhaseCommit",
        (waiter, other, path) ->
            new TwoPhaseCommit(waiter, path)
                .propose(DATA, Set.of("missing"), Duration.ofMinutes(10)));
    waits.put(
        "Task result",
        (waiter, other, path) -> new TaskDistribution(waiter, path).task("task-1").result());
    return waits;
  }

  @Override
  public Map<String, Callback> callbacks() {
    Map<String, Callback> callbacks = new LinkedHashMap<>();
    callbacks.put(
        "Group onChange",
        callback(
            (client, path, all) -> {
              Group group = new Group(client, path).start().join();
              all.forEach(each -> group.onChange(event -> each.run()));
              return group;
            },
            (other, path, time) -> other.ensurePath(path + "/member-" + time)));
    callbacks.put(
        "ServiceProvider onChange",
        callback(
            (client, path, all) -> {
              ServiceProvider provider =
                  new ServiceDiscovery(client, path).provider("s", Strategy.roundRobin());
              all.forEach(each -> provider.onChange(instances -> each.run()));
              return provider.start().join();
            },
            (other, path, time) ->
                new ServiceDiscovery(other.async(), path)
                    .register(ServiceInstance.of("s", "10.0.0.1", time))
                    .join()));
    callbacks.put(
        "LivenessMonitor onChange",
        callback(
            (client, path, all) -> {
              LivenessMonitor monitor = new LivenessMonitor(client, path, List.of("me"));
              all.forEach(each -> monitor.onChange(status -> each.run()));
              return monitor.start().join();
            },
            (other, path, time) -> other.ensurePath(path + "/member-" + time)));
    callbacks.put(
        "AtomicValue onChange",
        callback(
            (client, path, all) -> {
              AtomicValue<Integer> value = AtomicValue.ofInt(client, path, 0);
              all.forEach(each -> value.onChange(now -> each.run()));
              return () -> value.close().join();
            },
            (other, path, time) -> AtomicValue.ofInt(other.async(), path, 0).set(time).join()));
    callbacks.put(
        "Configuration onChange",
        callback(
            (client, path, all) -> {
              Configuration configuration = new Configuration(client, path, "me");
              all.forEach(each -> configuration.onChange(Setting.ofInt("s", 0), n -> each.run()));
              return () -> {};
            },
            (other, path, time) ->
                new Configuration(other.async(), path, "me")
                    .set(Setting.ofInt("s", 0), time)
                    .join()));
    callbacks.put(
        "NamingService follow",
        callback(
            (client, path, all) -> {
              NamingService names = new NamingService(client, path);
              all.forEach(each -> names.follow("n", binding -> each.run()));
              return () -> {};
            },
            (other, path, time) -> {
              other.ensurePath(path + "/n");
              other.setData(path + "/n", DATA, ConclaveClient.ANY_VERSION);
            }));
    callbacks.put(
        "PublishSubscribe",
        callback(
            (client, path, all) -> {
              PublishSubscribe topic = new PublishSubscribe(client, path);
              all.forEach(each -> topic.subscribe(message -> each.run()).join());
              return () -> topic.close().join();
            },
            (other, path, time) -> new PublishSubscribe(other.async(), path).publish(DATA).join()));
    callbacks.put(
        "PublishSubscribe by name",
        callback(
            (client, path, all) -> {
              PublishSubscribe topic = new PublishSubscribe(client, path);
              for (Runnable each : all) {
                topic
                    .subscribe(
                        "name-" + all.indexOf(each),
                        PublishSubscribe.From.EARLIEST,
                        message -> {
                          each.run();
                          return done();
                        })
                    .join();
              }
              return () -> topic.close().join();
            },
            (other, path, time) -> new PublishSubscribe(other.async(), path).publish(DATA).join()));
    callbacks.put(
        "ReliableQueue consume",
        callback(
            (client, path, all) -> {
              for (Runnable each : all) {
                reliable(client, path + "/" + all.indexOf(each))
                    .consume(
                        1,
                        delivery -> {
                          each.run();
                          return done();
                        });
              }
              return () -> {};
            },
            (other, path, time) -> {
              reliable(other.async(), path + "/0").offer(DATA).join();
              reliable(other.async(), path + "/1").offer(DATA).join();
            }));
    callbacks.put(
        "TwoPhaseCommit",
        callback(
            (client, path, all) -> {
              TwoPhaseCommit transfers = new TwoPhaseCommit(client, path);
              for (Runnable each : all) {
                transfers.participate("p" + all.indexOf(each), new Agreeing(each));
              }
              return () -> {};
            },
            (other, path, time) ->
                new TwoPhaseCommit(other.async(), path)
                    .propose(DATA, Set.of("p0", "p1"), Duration.ofMinutes(1))
                    .join()));
    callbacks.put(
        "PartitionConsumer",
        callback(
            (client, path, all) -> {
              PartitionGroup group = new PartitionGroup(client, path);
              for (Runnable each : all) {
                group.join("c" + all.indexOf(each), new Idle(each)).join();
              }
              return () -> {};
            },
            (other, path, time) ->
                new PartitionGroup(other.async(), path).declareTopic("t" + time, 2).join()));
    callbacks.put(
        "TaskWorker",
        callback(
            (client, path, all) -> {
              TaskDistribution work = new TaskDistribution(client, path);
              work.dispatch("d").join();
              for (Runnable each : all) {
                work.work(
                        "w" + all.indexOf(each),
                        1,
                        Runnable::run,
                        job -> {
                          each.run();
                          return CompletableFuture.completedFuture(DATA);
                        })
                    .join();
              }
              return () -> {};
            },
            (other, path, time) -> {
              TaskDistribution work = new TaskDistribution(other.async(), path);
              CompletableFuture.allOf(work.submit(DATA), work.submit(DATA)).join();
            }));
    return callbacks;
  }

  private interface Start {
    AutoCloseable start(ConclaveClient client, String path, List<Runnable> callbacks);
  }

  private interface Trigger {
    void trigger(BlockingClient other, String path, int time);
  }

  private static Callback callback(Start start, Trigger trigger) {
    return new Callback() {
      @Override
      public AutoCloseable start(ConclaveClient client, String path, List<Runnable> callbacks) {
        return start.start(client, path, callbacks);
      }

      @Override
      public void trigger(BlockingClient other, String path, int time) {
        trigger.trigger(other, path, time);
      }
    };
  }

  private static ReliableQueue reliable(ConclaveClient client, String path) {
    return new ReliableQueue(client, path + "/items", path + "/locks");
  }

  @Override
  public Map<String, Rounds> rounds() {
    Map<String, Rounds> rounds = new LinkedHashMap<>();
    rounds.put(
        "Queue",
        new Rounds((client, path) -> {
          Queue queue = new Queue(client, path);
          return () -> {
            RecipeTest.soon(queue.offer(bytes("first")));
            RecipeTest.soon(queue.offer(bytes("second")));
            assertThat(RecipeTest.soon(queue.take())).isEqualTo(bytes("first"));
            assertThat(RecipeTest.soon(queue.poll())).hasValue(bytes("second"));
          };
        }));
    rounds.put(
        "PriorityQueue",
        new Rounds((client, path) -> {
          PriorityQueue queue = new PriorityQueue(client, path);
          return () -> {
            RecipeTest.soon(queue.offer(bytes("second"), 7));
            RecipeTest.soon(queue.offer(bytes("third"), 7));
            RecipeTest.soon(queue.offer(bytes("first"), -7));
            for (String next : List.of("first", "second", "third")) {
              assertThat(RecipeTest.soon(queue.take())).isEqualTo(bytes(next));
            }
          };
        }));
    rounds.put(
        "DelayQueue",
        new Rounds((client, path) -> {
          DelayQueue queue = new DelayQueue(client, path);
          Instant due = Instant.now();
          return () -> {
            RecipeTest.soon(queue.offer(bytes("first"), due));
            RecipeTest.soon(queue.offer(bytes("second"), due));
            assertThat(RecipeTest.soon(queue.take())).isEqualTo(bytes("first"));
            assertThat(RecipeTest.soon(queue.take())).isEqualTo(bytes("second"));
          };
        }));
    rounds.put(
        "ReliableQueue",
        new Rounds(
            List.of("/items"),
            (client, path) -> {
              ReliableQueue queue = reliable(client, path);
              return () -> {
                RecipeTest.soon(queue.offer(DATA));
                // After a lost session the item may be delivered again.
                while (!RecipeTest.soon(RecipeTest.soon(queue.take()).done())) {
                  if (RecipeTest.soon(RetriedReads.names(client, path + "/items")).isEmpty()) {
                    break;
                  }
                }
              };
            }));
    rounds.put(
        "PublishSubscribe",
        new Rounds(
            List.of("/messages"),
            (client, path) -> {
              PublishSubscribe topic = new PublishSubscribe(client, path);
              BlockingQueue<Long> seen = new LinkedBlockingQueue<>();
              RecipeTest.soon(topic.subscribe(message -> seen.add(message.number())));
              AtomicLong last = new AtomicLong(-1);
              return () -> {
                RecipeTest.soon(topic.publish(DATA));
                long next = seen.take();
                assertThat(next).isGreaterThan(last.getAndSet(next));
              };
            }));
    rounds.put(
        "Counter",
        new Rounds(
            List.of(),
            (client, path) -> {
              Counter counter = new Counter(client, path);
              AtomicLong count = new AtomicLong();
              return () ->
                  assertThat(RecipeTest.soon(counter.increment()))
                      .isEqualTo(count.incrementAndGet());
            }));
    rounds.put(
        "UniqueIds",
        new Rounds(
            List.of(),
            (client, path) -> {
              UniqueIds ids = new UniqueIds(client, path, 1);
              AtomicLong last = new AtomicLong(-1);
              return () -> {
                long next = RecipeTest.soon(ids.next());
                assertThat(next).isGreaterThan(last.getAndSet(next));
              };
            }));
    rounds.put(
        "Configuration",
        new Rounds(
            List.of("/history/s"),
            (client, path) -> {
              Configuration configuration = new Configuration(client, path, "me", 5);
              Setting<Integer> setting = Setting.ofInt("s", 0);
              AtomicLong last = new AtomicLong(-1);
              return () -> {
                long revision = RecipeTest.soon(configuration.set(setting, 1)).number();
                assertThat(revision).isGreaterThan(last.getAndSet(revision));
              };
            }));
    rounds.put(
        "NamingService",
        new Rounds(
            List.of(),
            (client, path) -> {
              NamingService names = new NamingService(client, path);
              return () -> {
                NamingService.Binding first = RecipeTest.soon(names.bind("db/a", "1")).orThrow();
                NamingService.Binding next = RecipeTest.soon(names.rebind(first, "2")).orThrow();
                assertThat(RecipeTest.soon(names.lookup("db/a"))).contains(next);
                RecipeTest.soon(names.unbind(next)).orThrow();
              };
            }));
    rounds.put(
        "AtomicValue",
        new Rounds(
            List.of(),
            (client, path) -> {
              AtomicValue<Integer> value = AtomicValue.ofInt(client, path, 0);
              return () -> {
                AtomicValue.Versioned<Integer> now = RecipeTest.soon(value.update(n -> n + 1));
                assertThat(RecipeTest.soon(value.compareAndSet(now, now.value() + 1)))
                    .hasValue(new AtomicValue.Versioned<>(now.value() + 1, now.version() + 1));
              };
            }));
    rounds.put(
        "GatheringQueue",
        new Rounds(
            List.of(),
            (client, path) -> {
              AtomicLong number = new AtomicLong();
              return () -> {
                // Each start has a path of its own.
                String once = path + "/" + number.incrementAndGet();
                GatheringQueue queue = new GatheringQueue(client, once, 2);
                var one = queue.join(bytes("one"));
                var other = queue.join(bytes("other"));
                assertThat(RecipeTest.soon(one).members()).hasSize(2);
                assertThat(RecipeTest.soon(other).members()).hasSize(2);
                RecipeTest.soon(RecipeCalls.untilAnswered(client, () -> client.deleteTree(once)));
              };
            }));
    rounds.put(
        "TwoPhaseCommit",
        new Rounds(
            List.of(),
            (client, path) -> {
              TwoPhaseCommit transfers = new TwoPhaseCommit(client, path);
              transfers.participate("me", new Agreeing(() -> {}));
              return () -> {
                var decision = transfers.propose(DATA, Set.of("me"), Duration.ofMinutes(1));
                assertThat(RecipeTest.soon(decision).isCommitted()).isTrue();
              };
            }));
    rounds.put(
        "ServiceDiscovery",
        new Rounds(
            List.of(),
            (client, path) -> {
              ServiceDiscovery services = new ServiceDiscovery(client, path);
              ServiceProvider provider =
                  RecipeTest.soon(services.provider("s", Strategy.roundRobin()).start());
              return () -> {
                ServiceInstance mine = ServiceInstance.of("s", "10.0.0.1", 80);
                ServiceRegistration registration = RecipeTest.soon(services.register(mine));
                awaitInstances(provider, List.of(mine));
                registration.close();
                awaitInstances(provider, List.of());
                provider.failed(mine);
              };
            }));
    rounds.put(
        "LivenessMonitor",
        new Rounds(
            List.of(),
            (client, path) -> {
              Group group = new Group(client, path);
              LivenessMonitor monitor = new LivenessMonitor(client, path, List.of());
              BlockingQueue<LivenessMonitor.State> states = new LinkedBlockingQueue<>();
              monitor.onChange(status -> states.add(status.state()));
              RecipeTest.soon(monitor.start());
              AtomicLong number = new AtomicLong();
              return () -> {
                Membership mine =
                    RecipeTest.soon(group.join("member-" + number.incrementAndGet(), DATA));
                assertThat(states.take()).isEqualTo(LivenessMonitor.State.UNEXPECTED);
                RecipeTest.soon(mine.leave());
                while (states.take() != LivenessMonitor.State.ABSENT) {
                  // After a lost session the member joins again.
                }
              };
            }));
    rounds.put(
        "Group",
        new Rounds(
            List.of(),
            (client, path) -> {
              Group group = RecipeTest.soon(new Group(client, path).start());
              return () -> {
                Membership mine = RecipeTest.soon(group.join("me", DATA));
                RecipeTest.soon(group.when(members -> members.containsKey("me")));
                RecipeTest.soon(mine.leave());
                RecipeTest.soon(group.when(Map::isEmpty));
              };
            }));
    rounds.put(
        "PartitionGroup",
        new Rounds(
            List.of(),
            (client, path) -> {
              PartitionGroup group = new PartitionGroup(client, path);
              return () -> {
                RecipeTest.soon(group.declareTopic("t", 1));
                CompletableFuture<Void> assigned = new CompletableFuture<>();
                PartitionConsumer consumer =
                    RecipeTest.soon(group.join("me", new Idle(() -> assigned.complete(null))));
                RecipeTest.soon(assigned);
                RecipeTest.soon(consumer.leave());
              };
            }));
    rounds.put(
        "TaskDistribution",
        new Rounds(
            List.of("/tasks"),
            (client, path) -> {
              TaskDistribution work = new TaskDistribution(client, path);
              RecipeTest.soon(work.dispatch("me"));
              RecipeTest.soon(
                  work.work(
                      "me",
                      1,
                      Runnable::run,
                      job -> CompletableFuture.completedFuture(job.payload())));
              return () -> {
                Task task = RecipeTest.soon(work.submit(DATA));
                assertThat(RecipeTest.soon(task.result())).isInstanceOf(TaskResult.Done.class);
                RecipeTest.soon(task.forget());
              };
            }));
    return rounds;
  }

  /** Waits until the provider has exactly these instances. */
  private static void awaitInstances(ServiceProvider provider, List<ServiceInstance> wanted)
      throws Exception {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    try (var listening =
        provider.onChange(now -> {
          if (now.equals(wanted)) {
            reached.complete(null);
          }
        })) {
      if (!provider.instances().equals(wanted)) {
        RecipeTest.soon(reached);
      }
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static CompletionStage<?> done() {
    return CompletableFuture.completedFuture(null);
  }

  private record Agreeing(Runnable prepared) implements TwoPhaseCommit.Participant {
    @Override
    public CompletionStage<Boolean> prepare(String id, byte[] proposal) {
      prepared.run();
      return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletionStage<?> commit(String id, byte[] proposal) {
      return done();
    }

    @Override
    public CompletionStage<?> abort(String id, byte[] proposal) {
      return done();
    }
  }

  record Idle(Runnable begun) implements PartitionConsumer.Listener {
    @Override
    public void assigned(Partition partition, long token) {
      begun.run();
    }

    @Override
    public CompletableFuture<Void> revoked(Partition partition) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void lost(Partition partition) {}
  }
}
