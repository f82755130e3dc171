package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The recipes that give work to application code, in one form for {@link LifeCycleTest}. */
enum WorkRecipe {
  TASK_WORKER {
    @Override
    Registration start(ConclaveClient client, String path, Work work) {
      // Two attempts at most, so that a task fails soon if attempts are counted wrongly.
      TaskDistribution tasks = new TaskDistribution(client, path, 2);
      TaskDispatcher dispatcher = tasks.dispatch("d" + client.sessionId()).join();
      TaskWorker worker =
          tasks
              .work(
                  "w" + client.sessionId(),
                  1,
                  Runnable::run,
                  job -> work.apply(text(job.payload())).thenApply(done -> job.payload()))
              .join();
      return new Registration() {
        @Override
        public void close() {
          worker.close();
          dispatcher.close();
        }

        @Override
        public CompletableFuture<Boolean> stop(Duration within) {
          return worker
              .stop(within)
              .thenCompose(inTime -> dispatcher.stop(within).thenApply(left -> inTime));
        }
      };
    }

    @Override
    void add(ConclaveClient client, String path, String item) {
      new TaskDistribution(client, path).submit(item.getBytes(UTF_8)).join();
    }
  },

  QUEUE_CONSUMER {
    @Override
    Registration start(ConclaveClient client, String path, Work work) {
      return queue(client, path).consume(1, delivery -> work.apply(text(delivery.item())));
    }

    @Override
    void add(ConclaveClient client, String path, String item) {
      queue(client, path).offer(item.getBytes(UTF_8)).join();
    }

    private ReliableQueue queue(ConclaveClient client, String path) {
      return new ReliableQueue(client, path + "/items", path + "/locks");
    }
  },

  NAMED_SUBSCRIBER {
    @Override
    Registration start(ConclaveClient client, String path, Work work) {
      return new PublishSubscribe(client, path)
          .subscribe(
              "books", PublishSubscribe.From.EARLIEST, message -> work.apply(text(message.data())))
          .join();
    }

    @Override
    void add(ConclaveClient client, String path, String item) {
      new PublishSubscribe(client, path).publish(item.getBytes(UTF_8)).join();
    }
  },

  /** The work is to carry out the decision. */
  PARTICIPANT {
    @Override
    Registration start(ConclaveClient client, String path, Work work) {
      return new TwoPhaseCommit(client, path)
          .participate(
              "bank",
              new TwoPhaseCommit.Participant() {
                @Override
                public CompletionStage<Boolean> prepare(String id, byte[] proposal) {
                  return completedFuture(true);
                }

                @Override
                public CompletionStage<?> commit(String id, byte[] proposal) {
                  return work.apply(text(proposal));
                }

                @Override
                public CompletionStage<?> abort(String id, byte[] proposal) {
                  return work.apply("aborted " + text(proposal));
                }
              });
    }

    @Override
    void add(ConclaveClient client, String path, String item) {
      new TwoPhaseCommit(client, path)
          .propose(item.getBytes(UTF_8), Set.of("bank"), Duration.ofMinutes(5));
    }
  },

  /** An item is a topic with one partition. Its revocation waits for the work. */
  PARTITION_CONSUMER {
    @Override
    Registration start(ConclaveClient client, String path, Work work) {
      Map<Partition, CompletableFuture<Void>> working = new HashMap<>();
      return new PartitionGroup(client, path)
          .join(
              "c" + client.sessionId(),
              new PartitionConsumer.Listener() {
                @Override
                public void assigned(Partition partition, long token) {
                  working.put(partition, work.apply(partition.topic()));
                }

                @Override
                public CompletableFuture<Void> revoked(Partition partition) {
                  return working.get(partition);
                }

                @Override
                public void lost(Partition partition) {
                  working.remove(partition).cancel(false);
                }
              })
          .join();
    }

    @Override
    void add(ConclaveClient client, String path, String item) {
      new PartitionGroup(client, path).declareTopic(item, 1).join();
    }
  },

  /** Each term is an item. */
  LEADER_SELECTOR {
    @Override
    Registration start(ConclaveClient client, String path, Work work) {
      LeaderSelector selector =
          new LeaderSelector(client, path, "me", term -> work.apply("term " + term.token()));
      selector.start();
      return selector;
    }

    @Override
    void add(ConclaveClient client, String path, String item) {
      // Terms need no input.
    }
  };

  /** The application's work on an item. */
  interface Work extends Function<String, CompletableFuture<Void>> {}

  /** Starts a process that works on one item at a time. */
  abstract Registration start(ConclaveClient client, String path, Work work);

  abstract void add(ConclaveClient client, String path, String item);

  /** Whether an item's work is done once, and isn't continued by the next process. */
  boolean finishesItems() {
    return this != PARTITION_CONSUMER && this != LEADER_SELECTOR;
  }

  private static String text(byte[] data) {
    return new String(data, UTF_8);
  }
}
