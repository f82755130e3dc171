package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import conclave.recipes.PublishSubscribe;
import example.support.Child;
import example.support.Demo;
import example.support.Table;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Subscribers get the messages of a topic in order. A named one misses none, even if it dies. */
public final class PriceTopic {
  static final class Bookkeeper {
    public static void main(String[] arguments) throws Exception {
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        PublishSubscribe topic = new PublishSubscribe(client, "/topics/prices");
        Registration books =
            topic.subscribe("books", PublishSubscribe.From.EARLIEST, Bookkeeper::book).join();
        System.out.println("has subscribed as \"books\"");
        Child.awaitStop();
        if (!books.stop(Duration.ofSeconds(10)).join()) {
          System.out.println("the next subscriber may get the last message again");
        }
      }
    }

    /** Must not block. The next message comes when the result is complete. */
    private static CompletableFuture<?> book(PublishSubscribe.Message message) {
      String price = new String(message.data(), UTF_8);
      return CompletableFuture.runAsync(() -> {
        // A message can come again after a crash, so its number is the row's unique key.
        boolean isNew = Table.named("books").insertIfAbsent("" + message.number(), price);
        System.out.println((isNew ? "books " : "has already booked ") + price);
      });
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      PublishSubscribe topic = new PublishSubscribe(demo.client(), "/topics/prices");
      topic.subscribe(m -> System.out.println("ticker: " + new String(m.data(), UTF_8))).join();
      Child first = demo.start("host-1", Bookkeeper.class).await("has subscribed");
      topic.publish("apples 3.20".getBytes(UTF_8)).join();
      first.await("apples");

      first.kill();
      topic.publish("pears 4.10".getBytes(UTF_8)).join();
      topic.publish("plums 2.80".getBytes(UTF_8)).join();
      // It begins when host-1's session has expired, and may get host-1's last message again.
      demo.start("host-2", Bookkeeper.class).await("plums").stop();
    }
  }
}
