package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.recipes.DelayQueue;
import conclave.recipes.PriorityQueue;
import conclave.recipes.Queue;
import example.support.Demo;
import java.time.Duration;
import java.time.Instant;

/** Three orders for items: by arrival, by priority, and by time. */
public final class Queues {
  static void byArrival(ConclaveClient producer, ConclaveClient consumer) {
    Queue in = new Queue(producer, "/jobs");
    in.offer("resize".getBytes(UTF_8)).join();
    in.offer("upload".getBytes(UTF_8)).join();

    // An item is lost if its consumer dies after take(). ReliableMail shows how to prevent that.
    Queue out = new Queue(consumer, "/jobs");
    System.out.println("first in, first out: " + new String(out.take().join(), UTF_8));
    System.out.println("then: " + new String(out.take().join(), UTF_8));
    System.out.println("the queue is empty: " + out.poll().join().isEmpty());
  }

  static void byPriority(ConclaveClient producer, ConclaveClient consumer) {
    PriorityQueue in = new PriorityQueue(producer, "/tickets");
    in.offer("a page is slow".getBytes(UTF_8), 10).join();
    in.offer("the site is down".getBytes(UTF_8), -5).join();

    PriorityQueue out = new PriorityQueue(consumer, "/tickets");
    System.out.println("most urgent: " + new String(out.take().join(), UTF_8));
    System.out.println("then: " + new String(out.take().join(), UTF_8));
  }

  static void byTime(ConclaveClient producer, ConclaveClient consumer) {
    DelayQueue in = new DelayQueue(producer, "/reminders");
    Instant start = Instant.now();
    in.offer("call back".getBytes(UTF_8), start.plusSeconds(1)).join();

    byte[] due = new DelayQueue(consumer, "/reminders").take().join();
    long waitedMs = Duration.between(start, Instant.now()).toMillis();
    System.out.println("due after " + waitedMs + " ms: " + new String(due, UTF_8));
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      ConclaveClient producer = demo.client();
      ConclaveClient consumer = demo.client();
      byArrival(producer, consumer);
      byPriority(producer, consumer);
      byTime(producer, consumer);
    }
  }
}
