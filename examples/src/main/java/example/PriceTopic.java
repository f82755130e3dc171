package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import conclave.recipes.PublishSubscribe;
import example.support.Child;
import example.support.Demo;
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
        books.stop(Duration.ofSeconds(10)).join(); // the next "books" continues here
      }
    }

    private static CompletableFuture<?> book(PublishSubscribe.Message message) {
      System.out.println("books " + new String(message.data(), UTF_8));
      return completedFuture(null); // the next message comes when this is complete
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
