package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.recipes.Group;
import example.support.Child;
import example.support.Demo;
import example.support.Ports;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/**
 * Dubbo with Conclave as its registry. One of two providers dies, and the consumer's calls go to
 * the other. Then it discovers a third. The other settings are in dubbo.properties.
 */
public final class DubboFailover {
  public interface Greeter {
    String greet();
  }

  static final class Provider {
    public static void main(String[] arguments) throws Exception {
      ServiceConfig<Greeter> service = new ServiceConfig<>();
      service.setInterface(Greeter.class);
      service.setRef(() -> arguments[0]);
      DubboBootstrap dubbo = DubboBootstrap.getInstance().service(service).start();
      System.out.println("is registered");
      Child.awaitStop();
      dubbo.stop();
    }
  }

  static final class Consumer {
    public static void main(String[] arguments) throws Exception {
      ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
      reference.setInterface(Greeter.class);
      reference.setLoadbalance("roundrobin");
      DubboBootstrap.getInstance().reference(reference).start();
      Greeter greeter = reference.get();
      Set<String> before = Set.of();
      while (true) {
        Set<String> providers = new TreeSet<>();
        for (int call = 0; call < 10; call++) {
          // Dubbo repeats a failed call at another provider. Set retries=0 unless it is idempotent.
          providers.add(greeter.greet());
        }
        if (!providers.equals(before)) {
          System.out.println("ten calls are answered by " + providers);
        }
        before = providers;
        Thread.sleep(500);
      }
    }
  }

  private static Child start(Demo demo, String name, Class<?> program) throws IOException {
    // "a:2181,b:2181/path" becomes "zookeeper://a:2181?backup=b:2181" and the group "/path".
    String[] hostsAndPath = demo.servers().split("/", 2);
    List<String> flags =
        List.of(
            "-Ddubbo.registry.address=zookeeper://" + hostsAndPath[0].replaceFirst(",", "?backup="),
            "-Ddubbo.registry.group=/" + hostsAndPath[1],
            "-Ddubbo.protocol.port=" + Ports.free(1).get(0),
            // Or Dubbo probes this machine's other addresses.
            "-Ddubbo.network.interface.ignored=.*",
            "-Ddubbo.application.logger=slf4j",
            "-Duser.home=" + name); // for Dubbo's caches
    return demo.start(name, flags, program, name);
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      Child first = start(demo, "provider-1", Provider.class);
      Child second = start(demo, "provider-2", Provider.class);
      first.await("is registered");
      second.await("is registered");
      Child consumer = start(demo, "consumer", Consumer.class).await("[provider-1, provider-2]");

      first.kill();
      consumer.await("[provider-2]");
      String service = URLEncoder.encode(Greeter.class.getName(), UTF_8);
      Group registry = new Group(demo.client(), "/" + service + "/providers");
      registry.start().join().when(providers -> providers.size() == 1).join();
      System.out.println("provider-1's session has expired, and the registry has one provider");

      start(demo, "provider-3", Provider.class);
      consumer.await("[provider-2, provider-3]");
    }
  }
}
