package example;

import conclave.client.ConclaveClient;
import conclave.recipes.Held;
import conclave.recipes.Lock;
import conclave.recipes.MultiLock;
import conclave.recipes.ReentrantLock;
import conclave.recipes.Semaphore;
import example.support.Demo;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A reentrant lock, a semaphore, and two locks that are held together. */
public final class MoreLocks {
  static void reenter(ConclaveClient client) throws InterruptedException {
    ReentrantLock lock = new ReentrantLock(client, "/locks/accounts");
    try (Held outer = lock.lock();
        Held inner = lock.lock()) {
      System.out.println("one thread, twice: tokens " + outer.token() + " and " + inner.token());
    }
  }

  static void shareLicences(ConclaveClient client) throws InterruptedException {
    Semaphore licences = new Semaphore(client, "/semaphores/licences", 2);
    try (Held first = licences.lock();
        Held second = licences.lock()) {
      System.out.println("two licences: tokens " + first.token() + " and " + second.token());
      if (licences.tryLock(Duration.ZERO).isEmpty()) {
        System.out.println("there is no third licence");
      }
    }
    try (Held third = licences.lock()) {
      System.out.println("after a release there is one: token " + third.token());
    }
  }

  static void transfer(ConclaveClient client, String from, String to) throws InterruptedException {
    // Sorted, or a transfer in the other direction could deadlock with this one.
    List<Lock> locks =
        Stream.of(from, to).sorted().map(id -> new Lock(client, "/locks/" + id)).toList();
    try (MultiLock.Locks both = new MultiLock(client, locks).lock()) {
      System.out.println("both accounts: tokens " + both.each().stream().map(Held::token).toList());
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      reenter(demo.client());
      shareLicences(demo.client());
      transfer(demo.client(), "account-42", "account-17");
    }
  }
}
