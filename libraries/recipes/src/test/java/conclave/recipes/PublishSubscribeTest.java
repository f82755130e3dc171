package conclave.recipes;

import static conclave.recipes.RecipeTest.settle;
import static conclave.recipes.RecipeTest.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import conclave.client.SessionState;
import conclave.client.Transaction;
import conclave.harness.Await;
import conclave.harness.LogLines;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Id;
import conclave.protocol.Stat;
import conclave.recipes.PublishSubscribe.From;
import conclave.recipes.PublishSubscribe.Message;
import conclave.testkit.Relay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PublishSubscribeTest extends CutTest {
  private final Queue<String> seen = new ConcurrentLinkedQueue<>();

  private static Function<Message, CompletionStage<?>> into(Queue<String> seen) {
    return message -> {
      seen.add(text(message.data()));
      return CompletableFuture.completedFuture(null);
    };
  }

  private static List<String> numbered(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "message " + i).toList();
  }

  private static void publish(PublishSubscribe topic, int from, int to) {
    CompletableFuture.allOf(
            numbered(from, to).stream()
                .map(message -> topic.publish(bytes(message)))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  @Test
  void unnamedSubscriberReceivesLaterMessages() {
    PublishSubscribe topic = new PublishSubscribe(client, path);
    publish(topic, 0, 3);
    Registration subscription = topic.subscribe(message -> seen.add(text(message.data()))).join();
    publish(topic, 3, 200);
    await().atMost(Duration.ofMinutes(1)).until(() -> seen.contains("message 199"));
    assertThat(seen).containsExactlyElementsOf(numbered(3, 200));
    subscription.close();
    topic.close().join();
  }

  @Test
  void namedSubscriberContinuesAtItsStoredPosition() {
    PublishSubscribe topic = new PublishSubscribe(client, path);
    publish(topic, 0, 5);
    Registration first = topic.subscribe("books", From.EARLIEST, into(seen)).join();
    await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() == 5);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> text(direct.getData(path + "/subscribers/books").data()).equals("4"));
    first.close();
    publish(topic, 5, 10);
    try (ConclaveClient other = ConclaveClient.connect(server().connectString()).join()) {
      new PublishSubscribe(other, path).subscribe("books", From.EARLIEST, into(seen));
      await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() >= 10);
      assertThat(seen).containsExactlyElementsOf(numbered(0, 10));
    }
  }

  @Test
  void newNamedSubscriberCanBeginWithTheNextMessage() {
    PublishSubscribe topic = new PublishSubscribe(client, path);
    publish(topic, 0, 5);
    topic.subscribe("late", From.NOW, into(seen)).join();
    publish(topic, 5, 8);
    await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() >= 3);
    assertThat(seen).containsExactlyElementsOf(numbered(5, 8));
  }

  @Test
  void anotherProcessTakesOverFromADeadSubscriber() {
    PublishSubscribe topic = new PublishSubscribe(client, path);
    ConclaveClient dying = ConclaveClient.connect(server().connectString()).join();
    new PublishSubscribe(dying, path).subscribe("books", From.EARLIEST, into(seen));
    publish(topic, 0, 3);
    await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() == 3);
    Queue<String> successor = new ConcurrentLinkedQueue<>();
    topic.subscribe("books", From.EARLIEST, into(successor));
    publish(topic, 3, 6);
    await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() == 6);
    assertThat(successor).isEmpty();
    dying.close();
    publish(topic, 6, 9);
    await().atMost(Duration.ofMinutes(1)).until(() -> successor.contains("message 8"));
    assertThat(successor).endsWith("message 6", "message 7", "message 8");
  }

  /**
   * The waiting subscriber neither deletes the other subscriber's active znode nor creates its own
   * later.
   */
  @Test
  void subscriberClosedWhileWaitingBlocksNoOtherSubscriber() {
    PublishSubscribe topic = new PublishSubscribe(client, path);
    Registration first = topic.subscribe("books", From.EARLIEST, into(seen)).join();
    publish(topic, 0, 1);
    await().atMost(Duration.ofMinutes(1)).until(() -> seen.contains("message 0"));
    String active = path + "/subscribers/books/active";
    long turn = direct.exists(active).orElseThrow().czxid();
    try (ConclaveClient other = ConclaveClient.connect(server().connectString()).join()) {
      PublishSubscribe same = new PublishSubscribe(other, path);
      same.subscribe("books", From.EARLIEST, into(new ConcurrentLinkedQueue<>())).join().close();
      // Sent by the same client, so it follows every request that closing the subscription has
      // sent.
      assertThat(other.exists(active).join().map(Stat::czxid)).contains(turn);
      publish(topic, 1, 2);
      await().atMost(Duration.ofMinutes(1)).until(() -> seen.contains("message 1"));
      Queue<String> successor = new ConcurrentLinkedQueue<>();
      same.subscribe("books", From.EARLIEST, into(successor)).join();
      first.close();
      publish(topic, 2, 3);
      await().atMost(Duration.ofMinutes(1)).until(() -> successor.contains("message 2"));
    }
  }

  /**
   * The server has created the subscriber's active znode, but the subscriber hasn't received the
   * reply.
   */
  @Test
  void subscriberClosedAfterALostReplyBlocksNoOtherSubscriber() {
    PublishSubscribe topic = new PublishSubscribe(client, path);
    publish(topic, 0, 1);
    String books = path + "/subscribers/books";
    direct.ensurePath(path + "/subscribers");
    direct.create(books, bytes("-1"), CreateMode.PERSISTENT);
    try (Relay relay = Relay.to(server()::port);
        ConclaveClient far = ConclaveClient.connect(relay.connectString()).join()) {
      relay.lag(Duration.ofMillis(300));
      Registration leaving =
          new PublishSubscribe(far, path)
              .subscribe("books", From.EARLIEST, into(new ConcurrentLinkedQueue<>()))
              .join();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> direct.exists(books + "/active").isPresent());
      relay.lag(Duration.ZERO);
      relay.cut();
      leaving.close();
      topic.subscribe("books", From.EARLIEST, into(seen)).join();
      await().atMost(Duration.ofMinutes(1)).until(() -> seen.contains("message 0"));
    }
  }

  /**
   * The position could not be saved, so the message is delivered again before the subscriber is
   * closed.
   */
  @Test
  void subscriberClosedAfterALostSessionBlocksNoOtherSubscriber() {
    PublishSubscribe topic = new PublishSubscribe(client, path);
    publish(topic, 0, 1);
    Queue<CompletableFuture<Void>> inProgress = new ConcurrentLinkedQueue<>();
    try (Relay relay = Relay.to(server()::port);
        ConclaveClient fragile = Cuts.client(relay.connectString(), 1_000)) {
      Registration leaving =
          new PublishSubscribe(fragile, path)
              .subscribe(
                  "books",
                  From.EARLIEST,
                  message -> {
                    CompletableFuture<Void> dealing = new CompletableFuture<>();
                    inProgress.add(dealing);
                    return dealing;
                  })
              .join();
      await().atMost(Duration.ofMinutes(1)).until(() -> !inProgress.isEmpty());
      relay.refuse();
      int before = inProgress.size();
      inProgress.forEach(dealing -> dealing.complete(null));
      await().atMost(Duration.ofMinutes(1)).until(() -> fragile.state() == SessionState.LOST);
      relay.open();
      await().atMost(Duration.ofMinutes(1)).until(() -> inProgress.size() > before);
      leaving.close();
      topic.subscribe("books", From.EARLIEST, into(seen)).join();
      await().atMost(Duration.ofMinutes(1)).until(() -> seen.contains("message 0"));
    }
  }

  @Test
  void cancelledSubscriptionReceivesNothing() {
    PublishSubscribe topic = new PublishSubscribe(client, path);
    // On the client's thread, so that the subscription can't start before it is cancelled.
    client
        .executor()
        .execute(() -> topic.subscribe(message -> seen.add(text(message.data()))).cancel(false));
    publish(topic, 0, 1);
    publish(topic, 1, 2);
    // If the subscription were active, it would have sent its read by now, and the server would
    // answer that before this request.
    direct.getChildren(path);
    assertThat(seen).isEmpty();
  }

  @Test
  void messageIsDeliveredAgainAfterTheSubscriberFails() {
    PublishSubscribe topic = new PublishSubscribe(client, path);
    List<String> attempts = new ArrayList<>();
    topic.subscribe(
        "books",
        From.EARLIEST,
        message -> {
          attempts.add(text(message.data()));
          if (attempts.size() < 3) {
            throw new IllegalStateException("not yet");
          }
          return into(seen).apply(message);
        });
    publish(topic, 0, 2);
    await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() == 2);
    assertThat(attempts).containsExactly("message 0", "message 0", "message 0", "message 1");
  }

  @Test
  @Tag("full")
  void processedMessagesAreDeletedAndUnprocessedOnesLimitPublishing() {
    PublishSubscribe topic = new PublishSubscribe(client, path, 10, 150);
    Registration books = topic.subscribe("books", From.EARLIEST, into(seen)).join();
    publish(topic, 0, 100);
    await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() == 100);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          topic.publish(bytes("more")).join();
          return direct.getChildren(path + "/messages").size() <= 60;
        });
    books.close();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> direct.find(path + "/subscribers/books/active").isEmpty());
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 300; i++) {
                topic.publish(bytes("unseen")).join();
              }
            })
        .hasMessageContaining("is full")
        .hasMessageContaining("subscriber books");
    topic.forget("books").join();
    topic.publish(bytes("accepted again")).join();
    assertThat(direct.getChildren(path + "/messages").size()).isLessThan(100);
  }

  @Test
  void forgottenSubscriberThatIsStillRunningSubscribesAgain() {
    PublishSubscribe topic = new PublishSubscribe(client, path);
    topic.forget("never there").join();
    topic.subscribe("books", From.NOW, into(seen)).join();
    publish(topic, 0, 1);
    await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() == 1);
    long first = direct.getData(path + "/subscribers/books").stat().czxid();
    topic.forget("books").join();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            direct.find(path + "/subscribers/books/active").isPresent()
                && direct.getData(path + "/subscribers/books").stat().czxid() > first);
    publish(topic, 1, 2);
    await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() == 2);
    assertThat(seen).containsExactlyElementsOf(numbered(0, 2));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("full")
  @Tag("full")
  void everySubscriberReceivesAllMessagesInOrderDespiteLostConnections(boolean loseSession)
      throws Exception {
    Cuts.everywhere(
        server(),
        loseSession,
        (fragile, name) -> {
          PublishSubscribe topic = new PublishSubscribe(fragile, path + "/" + name);
          Queue<String> durable = new ConcurrentLinkedQueue<>();
          Queue<String> witness = new ConcurrentLinkedQueue<>();
          topic.subscribe("books", From.EARLIEST, into(durable));
          new PublishSubscribe(client, path + "/" + name)
              .subscribe("witness", From.EARLIEST, into(witness));
          publish(topic, 0, 2);
          publish(topic, 2, 4);
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> durable.contains("message 3") && witness.contains("message 3"));
          assertThat(witness).containsExactlyElementsOf(numbered(0, 4));
          assertThat(new LinkedHashSet<>(durable)).containsExactlyElementsOf(numbered(0, 4));
          topic.close().join();
        });
  }

  @Test
  void messagesStayInOrderAcrossSequenceNumberOverflow() {
    String messages = path + "/messages";
    direct.ensurePath(messages);
    direct.create(messages + "/m-2147483646", bytes("a"), CreateMode.PERSISTENT);
    PublishSubscribe topic = new PublishSubscribe(client, path);
    List<Long> numbers = new CopyOnWriteArrayList<>();
    topic.subscribe(message -> numbers.add(message.number())).join();
    topic.subscribe("books", From.EARLIEST, into(seen)).join();
    topic.subscribe("late", From.NOW, into(seen)).join();
    direct.create(messages + "/m-2147483647", bytes("b"), CreateMode.PERSISTENT);
    direct.create(messages + "/m--2147483648", bytes("c"), CreateMode.PERSISTENT);
    direct.create(messages + "/m--2147483647", bytes("d"), CreateMode.PERSISTENT);
    await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() == 7 && numbers.size() == 3);
    assertThat(numbers).containsExactly(2147483647L, 2147483648L, 2147483649L);
    // Both subscriptions end with the newest message, and the first one's position is kept.
    Registration early =
        new PublishSubscribe(client, path).subscribe("early", From.EARLIEST, into(seen)).join();
    await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() == 11);
    assertThat(List.copyOf(seen).subList(7, 11)).containsExactly("a", "b", "c", "d");
    early.close();
  }

  /** An operator clears a topic. The server then numbers its messages from the beginning again. */
  @Test
  void subscribersReceiveMessagesThatAreNumberedFromTheBeginningAgain() throws Exception {
    PublishSubscribe topic = new PublishSubscribe(client, path, 1, 100);
    publish(topic, 0, 5);
    Queue<String> named = new ConcurrentLinkedQueue<>();
    Queue<String> away = new ConcurrentLinkedQueue<>();
    topic.subscribe(message -> seen.add(text(message.data()))).join();
    topic.subscribe("named", From.EARLIEST, into(named)).join();
    Registration leaving = topic.subscribe("away", From.EARLIEST, into(away)).join();
    publish(topic, 5, 8);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            seen.size() == 3
                && text(direct.getData(path + "/subscribers/named").data()).equals("7")
                && text(direct.getData(path + "/subscribers/away").data()).equals("7"));
    leaving.close();
    direct.deleteTree(path + "/messages");
    publish(topic, 8, 10);
    await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() == 5 && named.size() == 10);
    // Publishing deletes what all subscribers have processed.
    publish(topic, 10, 70);
    topic.subscribe("away", From.EARLIEST, into(away)).join();
    await().atMost(Duration.ofMinutes(1)).until(() -> away.size() == 70);
    assertThat(seen).containsExactlyElementsOf(numbered(5, 70));
    assertThat(named).containsExactlyElementsOf(numbered(0, 70));
    assertThat(away).containsExactlyElementsOf(numbered(0, 70));
  }

  @Test
  void limitsHoldForObjectsThatPublishOneMessage() throws Exception {
    for (int i = 0; i < 12; i++) {
      soon(new PublishSubscribe(client, path, 2, 5).publish(new byte[1]));
    }
    assertThat(direct.getChildren(path + "/messages")).hasSizeBetween(2, 5);
  }

  /** A server sends no event for a znode that the client may not read. */
  @Test
  void subscriberWaitsAtAMessageThatItMayNotRead() throws Exception {
    WorkLog log = new WorkLog();
    log.finishAll();
    WorkRecipe.NAMED_SUBSCRIBER.start(client, path, log);
    WorkRecipe.NAMED_SUBSCRIBER.add(client, path, "one");
    assertThat(log.next().item()).isEqualTo("one");
    List<Acl> unreadable = List.of(new Acl(Acl.ADMIN, Id.ANYONE));
    byte[] two = bytes("two");
    String hidden =
        soon(client.create(
                path + "/messages/m-", two, CreateMode.PERSISTENT_SEQUENTIAL, unreadable))
            .orThrow()
            .path();
    WorkRecipe.NAMED_SUBSCRIBER.add(client, path, "three");
    settle(client);
    direct.setAcl(hidden, Acl.OPEN, ConclaveClient.ANY_VERSION);
    assertThat(List.of(log.next().item(), log.next().item())).containsExactly("two", "three");
  }

  /** With one read for each round trip, the publisher's trimming would overtake the subscriber. */
  @Test
  void unnamedSubscriberRequestsABurstAtOnce() throws Exception {
    PublishSubscribe topic = new PublishSubscribe(client, path);
    List<Long> numbers = new CopyOnWriteArrayList<>();
    soon(
        topic.subscribe(message -> {
          numbers.add(message.number());
          if (message.number() == 2) {
            client.delete(path + "/messages/m-0000000020");
          }
        }));
    direct.ensurePath(path + "/messages");
    settle(client);
    Transaction burst = client.transaction();
    for (int i = 0; i < 30; i++) {
      burst.create(path + "/messages/m-", new byte[1], CreateMode.PERSISTENT_SEQUENTIAL);
    }
    soon(burst.commit()).orThrow();
    Await.until("the last message", () -> numbers.contains(29L));
    assertThat(numbers).hasSize(30).isSorted();
  }

  @Test
  void skippedMessagesAreLogged() throws Exception {
    PublishSubscribe topic = new PublishSubscribe(client, path);
    List<Long> numbers = new CopyOnWriteArrayList<>();
    soon(topic.subscribe(message -> numbers.add(message.number())));
    soon(topic.publish(new byte[1]));
    try (LogLines log = new LogLines(MessageFeed.class)) {
      String second = path + "/messages/m-0000000001";
      soon(
          client
              .transaction()
              .create(second, null, CreateMode.PERSISTENT)
              .delete(second, 0)
              .commit());
      soon(topic.publish(new byte[1]));
      Await.until("the third message", () -> numbers.contains(2L));
      assertThat(log.messages()).singleElement().asString().contains("skips the messages 1 to 1");
    }
  }
}
