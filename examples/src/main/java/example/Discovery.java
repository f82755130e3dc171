package example;

import conclave.client.ConclaveClient;
import conclave.recipes.ServiceDiscovery;
import conclave.recipes.ServiceInstance;
import conclave.recipes.ServiceProvider;
import conclave.recipes.Strategy;
import example.support.Child;
import example.support.Demo;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A consumer finds the providers of a service. When one dies, its calls go to the other. */
public final class Discovery {
  static void call(ServiceProvider orders) throws IOException {
    for (int attempt = 1; attempt <= 3; attempt++) {
      ServiceInstance next = orders.next().orElseThrow(() -> new IOException("no provider"));
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(next.address(), next.port()), 5_000);
        socket.setSoTimeout(10_000); // a listed provider may hang
        System.out.println(new DataInputStream(socket.getInputStream()).readUTF());
        return;
      } catch (IOException e) {
        // The provider may have executed the call. Repeat only reads and other idempotent calls.
        System.out.println("the call to " + next.id() + " fails: " + e.getMessage());
        orders.failed(next); // avoids it for half a minute
      }
    }
    throw new IOException("no provider answers");
  }

  static final class Provider {
    public static void main(String[] arguments) throws Exception {
      String name = arguments[1];
      try (ConclaveClient client = Demo.connect(arguments[0]);
          ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
        ServiceInstance me = ServiceInstance.of("orders", "127.0.0.1", server.getLocalPort());
        new ServiceDiscovery(client, "/services").register(me.withId(name)).join();
        System.out.println("is registered with port " + me.port());
        while (true) {
          Socket caller = server.accept();
          try (caller) {
            new DataOutputStream(caller.getOutputStream()).writeUTF(name + " answers");
          } catch (IOException e) {
            System.out.println("has lost a caller: " + e.getMessage());
          }
        }
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      Child first = demo.start("orders-1", Provider.class).await("is registered");
      demo.start("orders-2", Provider.class).await("is registered");
      ServiceDiscovery discovery = new ServiceDiscovery(demo.client(), "/services");
      ServiceProvider orders = discovery.provider("orders", Strategy.roundRobin()).start().join();
      call(orders);
      call(orders);

      CompletableFuture<List<ServiceInstance>> changed = new CompletableFuture<>();
      orders.onChange(instances -> {
        if (instances.size() == 1) {
          changed.complete(instances);
        }
      });
      first.kill();
      call(orders); // orders-1 is listed until its session expires
      call(orders);
      System.out.println("the list has shrunk to " + changed.join().get(0).id());
    }
  }
}
