package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.recipes.ServiceDiscovery;
import conclave.recipes.ServiceInstance;
import conclave.recipes.ServiceProvider;
import conclave.recipes.Strategy;
import example.support.Child;
import example.support.Demo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A consumer finds the providers of a service. When one dies, its calls go to the other. */
public final class Discovery {
  static void call(ServiceProvider orders) throws IOException {
    for (int attempt = 1; attempt <= 3; attempt++) {
      ServiceInstance next = orders.next().orElseThrow();
      try (Socket socket = new Socket(next.address(), next.port())) {
        System.out.println(new String(socket.getInputStream().readAllBytes(), UTF_8));
        return;
      } catch (IOException e) {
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
          try (Socket caller = server.accept()) {
            caller.getOutputStream().write((name + " answers").getBytes(UTF_8));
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
      orders.onChange(changed::complete);
      first.kill();
      call(orders); // orders-1 is listed until its session expires
      call(orders);
      System.out.println("the list has shrunk to " + changed.join().get(0).id());
    }
  }
}
