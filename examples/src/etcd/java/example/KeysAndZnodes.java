package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import conclave.client.ConclaveClient;
import conclave.recipes.AtomicValue;
import example.support.Child;
import example.support.Demo;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * One ensemble serves jetcd and Conclave's client. Keys and znodes are separate, even with the same
 * name, so a mirror copies a key into a znode for the services that use ZooKeeper's API.
 */
public final class KeysAndZnodes {
  private static final String NAME = "/config/database";
  private static final ByteSequence KEY = ByteSequence.from(NAME, UTF_8);

  /** Run only one mirror, or a slow one can overwrite a newer value. */
  static final class Mirror {
    public static void main(String[] arguments) throws Exception {
      try (ConclaveClient client = Demo.connect(arguments[0]);
          Client etcd = Client.builder().endpoints(arguments[1].split(",")).build()) {
        AtomicValue<String> znode = AtomicValue.ofString(client, NAME, "");
        while (true) {
          try {
            copyAndAwaitChange(etcd, znode);
          } catch (ExecutionException | TimeoutException e) {
            System.out.println("reads the key again in a second: " + e); // an outage or compaction
            SECONDS.sleep(1);
          }
        }
      }
    }

    private static void copyAndAwaitChange(Client etcd, AtomicValue<String> znode)
        throws ExecutionException, InterruptedException, TimeoutException {
      GetResponse read = etcd.getKVClient().get(KEY).get(30, SECONDS);
      String value = read.getKvs().isEmpty() ? "" : read.getKvs().get(0).getValue().toString(UTF_8);
      System.out.println("copies \"" + value + "\" from the key to the znode");
      znode.set(value).join();

      // Without the revision, the watch would miss a change that has happened since the read.
      long next = read.getHeader().getRevision() + 1;
      WatchOption sinceRead = WatchOption.builder().withRevision(next).build();
      CompletableFuture<WatchResponse> change = new CompletableFuture<>();
      Watch.Listener listener = Watch.listener(change::complete, change::completeExceptionally);
      Watch.Watcher watcher = etcd.getWatchClient().watch(KEY, sinceRead, listener);
      try (watcher) {
        change.get();
      }
    }
  }

  static final class Shop {
    public static void main(String[] arguments) throws Exception {
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        AtomicValue.ofString(client, NAME, "")
            .onChange(znode -> System.out.println("the znode has \"" + znode.value() + "\""));
        Child.awaitStop();
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    Demo.refuseServers(arguments, "needs the port for etcd's clients");
    try (Demo demo = new Demo(arguments);
        Client etcd = Client.builder().endpoints(demo.etcdEndpoints().split(",")).build()) {
      put(etcd, "db1:5432");
      Child shop = demo.start("shop", Shop.class).await("has \"\"");
      demo.start("mirror", List.of(), Mirror.class, demo.servers(), demo.etcdEndpoints());
      shop.await("db1:5432");

      put(etcd, "db2:5432");
      shop.await("db2:5432");
      System.out.println("jetcd deletes the key");
      etcd.getKVClient().delete(KEY).get(30, SECONDS);
      shop.await("has \"\"").stop();
    }
  }

  private static void put(Client etcd, String value) throws Exception {
    System.out.println("jetcd puts " + value + " into the key " + NAME);
    etcd.getKVClient().put(KEY, ByteSequence.from(value, UTF_8)).get(30, SECONDS);
  }
}
