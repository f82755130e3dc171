package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.recipes.PublishSubscribe.From;
import conclave.recipes.PublishSubscribe.Message;
import conclave.simulator.ClientMachine;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Processes that publish messages and receive them by named and unnamed subscriptions. Each message
 * is published once.
 */
final class PublishSubscribeWorkload extends SimulatedWorkload {
  private static final String PATH = "/news";
  private static final String BOOKS = "books";
  private static final int REQUIRED_AFTER_FAULTS = 3;

  /** The recipe under test. */
  interface Recipe {
    /**
     * Returns the named subscriber's result for a message whose processing ends with the given
     * future.
     */
    CompletableFuture<Void> deal(CompletableFuture<Void> dealing);

    PublishSubscribe topic(ConclaveClient client);
  }

  static Recipe plain() {
    return new Recipe() {
      @Override
      public CompletableFuture<Void> deal(CompletableFuture<Void> dealing) {
        return dealing;
      }

      @Override
      public PublishSubscribe topic(ConclaveClient client) {
        return new PublishSubscribe(client, PATH);
      }
    };
  }

  /** The messages that one process has received since it subscribed. */
  private static final class Received {
    long listeningSince = Long.MAX_VALUE;
    long newest = -1;
    final Set<String> heard = new HashSet<>();
  }

  private final Recipe recipe;
  private final Map<Integer, Received> received = new HashMap<>();

  /**
   * The acknowledged messages, with the value of the judge's event counter when their publication
   * began.
   */
  private final Map<String, Long> acknowledged = new HashMap<>();

  private final Map<Long, String> byNumber = new TreeMap<>();
  private final Map<String, Long> numbers = new HashMap<>();
  private final Set<Long> begun = new HashSet<>();
  private final Set<String> booked = new HashSet<>();
  private long newestBegun = -1;
  private long now;
  private int sent;

  PublishSubscribeWorkload(int machines, int members, Recipe recipe) {
    super(machines, members);
    this.recipe = recipe;
  }

  @Override
  void work(ClientMachine machine, ConclaveClient client) {
    PublishSubscribe topic = recipe.topic(client);
    Received own = new Received();
    received.put(machine.number(), own);
    topic
        .subscribe(message -> guarded(machine, () -> hear(machine, own, message)))
        .whenComplete((listening, failure) -> {
          if (failure == null) {
            own.listeningSince = ++now;
          } else if (!client.isEnded()) {
            failed(machine, "subscribing doesn't fail", failure);
          }
        });
    topic.subscribe(BOOKS, From.EARLIEST, message -> recipe.deal(book(machine, message)));
    publish(machine, client, topic);
  }

  private void publish(ClientMachine machine, ConclaveClient client, PublishSubscribe topic) {
    if (client.isEnded() || user(machine).doneAfterFaults >= REQUIRED_AFTER_FAULTS) {
      return;
    }
    String news = machine.number() + "-" + machine.process() + "-" + sent++;
    long begunAt = ++now;
    topic
        .publish(news.getBytes(UTF_8))
        .whenComplete((done, failure) -> {
          if (failure == null) {
            machine.log(() -> "has published " + news);
            acknowledged.put(news, begunAt);
            if (isHealed()) {
              user(machine).doneAfterFaults++;
            }
          } else if (!client.isEnded()) {
            failed(machine, "publishing doesn't fail", failure);
          }
        });
    later(machine, 1_500, () -> publish(machine, client, topic));
  }

  private String look(ClientMachine machine, Message message) {
    String news = new String(message.data(), UTF_8);
    String known = byNumber.putIfAbsent(message.number(), news);
    Long before = numbers.putIfAbsent(news, message.number());
    if (known != null && !known.equals(news) || before != null && before != message.number()) {
      machine.fail(
          "a message is published once", news + " as " + message.number() + " and " + before);
    }
    return news;
  }

  private void hear(ClientMachine machine, Received own, Message message) {
    String news = look(machine, message);
    machine.log(() -> "hears " + message.number() + " " + news);
    if (message.number() <= own.newest) {
      machine.fail(
          "a subscriber receives every message once and in order",
          machine + " hears " + message.number() + " behind " + own.newest);
    }
    own.newest = message.number();
    own.heard.add(news);
  }

  private CompletableFuture<Void> book(ClientMachine machine, Message message) {
    String news = look(machine, message);
    machine.log(() -> "books " + message.number() + " " + news);
    if (begun.add(message.number())) {
      if (message.number() < newestBegun) {
        machine.fail(
            "messages are processed in order", message.number() + " behind " + newestBegun);
      }
      newestBegun = message.number();
    }
    CompletableFuture<Void> dealing = new CompletableFuture<>();
    if (machine.random().nextInt(30) == 0) {
      dealing.completeExceptionally(new NotNow());
    } else {
      later(
          machine,
          200,
          () -> {
            booked.add(news);
            dealing.complete(null);
          });
    }
    return dealing;
  }

  @Override
  public void ended(ClientMachine machine) {
    super.ended(machine);
    received.remove(machine.number());
  }

  @Override
  public String missing() {
    if (users.stream().anyMatch(user -> user.doneAfterFaults < REQUIRED_AFTER_FAULTS)) {
      return "a process can't publish";
    }
    Set<String> unbooked = new HashSet<>(acknowledged.keySet());
    unbooked.removeAll(booked);
    if (!unbooked.isEmpty()) {
      return "not processed by the named subscriber: " + unbooked;
    }
    for (Map.Entry<Integer, Received> each : received.entrySet()) {
      for (Map.Entry<String, Long> news : acknowledged.entrySet()) {
        if (news.getValue() > each.getValue().listeningSince
            && !each.getValue().heard.contains(news.getKey())) {
          return each.getKey() + " has not received " + news.getKey();
        }
      }
    }
    return "";
  }

  @Override
  public String toString() {
    return "acknowledged=" + acknowledged.size() + " booked=" + booked.size();
  }
}
