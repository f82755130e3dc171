package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import conclave.recipes.ReliableQueue;
import example.support.Child;
import example.support.Demo;
import example.support.Table;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A consumer dies while it processes an item. The item stays queued, and another consumer gets it.
 */
public final class ReliableMail {
  static final class Sender {
    public static void main(String[] arguments) throws Exception {
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        ReliableQueue queue = new ReliableQueue(client, "/mails", "/mails-locks");
        Registration consumer = queue.consume(4, Sender::send); // up to four at a time
        Child.awaitStop();
        System.out.println("stops");
        if (!consumer.stop(Duration.ofSeconds(10)).join()) {
          System.out.println("leaves unfinished mails to another sender");
        }
      }
    }

    /** The item is removed when the result is complete. */
    private static CompletableFuture<Void> send(ReliableQueue.Delivery delivery) {
      String mail = new String(delivery.item(), UTF_8);
      System.out.println("is sending " + mail + ", with the token " + delivery.token());
      return CompletableFuture.runAsync(
          () -> {
            // An item can come again after a crash, so its name is the mail's idempotency key.
            boolean isNew = Table.named("outbox").insertIfAbsent(delivery.name(), mail);
            System.out.println((isNew ? "has sent " : "skips a duplicate of ") + mail);
          },
          CompletableFuture.delayedExecutor(2_000, MILLISECONDS)); // stands for slow work
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      ReliableQueue queue = new ReliableQueue(demo.client(), "/mails", "/mails-locks");
      Child first = demo.start("sender-1", Sender.class);
      queue.offer("the invoice".getBytes(UTF_8)).join();
      first.await("is sending the invoice").kill();

      Child second = demo.start("sender-2", Sender.class);
      second.await("is sending the invoice"); // when sender-1's session has expired
      second.stop(); // in the middle of that mail, which it finishes first
    }
  }
}
