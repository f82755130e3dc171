package conclave.packaging;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.Jvm;
import conclave.harness.NetworkNamespace;
import conclave.harness.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs a test's containers on a private bridge. Each start gets a new address. Needs root. */
final class Engine implements BeforeEachCallback, AfterEachCallback {
  /** The address of the programs that run on the bridge. */
  static final String BRIDGE = "10.52.0.1";

  private final List<ChildProcess> started = new ArrayList<>();
  private final Map<String, String> addresses = new TreeMap<>();
  private Path home;
  private NetworkNamespace hub;
  private final Callable<BuiltImage> image;

  Engine() {
    this(BuiltImage::get);
  }

  Engine(Callable<BuiltImage> image) {
    this.image = image;
  }

  @Override
  public void beforeEach(ExtensionContext test) throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "runc needs root");
    image.call();
    home = Files.createTempDirectory("conclave-containers");
    hub = new NetworkNamespace();
    hub.ip(
        "link add hub address 02:00:00:00:00:01 type bridge",
        "address add " + BRIDGE + "/24 dev hub",
        "link set hub up");
    publish("localhost", "127.0.0.1");
  }

  /** Returns a folder that belongs to the containers' user. It keeps its content. */
  Path volume(String name) throws IOException {
    return Files.setAttribute(
        Files.createDirectories(home.resolve("volumes").resolve(name)), "unix:uid", Container.UID);
  }

  Container run(Container.Spec spec) throws Exception {
    int number = started.size() + 2;
    Container container =
        new Container(Files.createDirectory(home.resolve(number + "-" + spec.host())));
    started.add(container);
    hub.ip(
        "link add v%d type veth peer name eth0 netns %d".formatted(number, container.network.pid()),
        "link set v%d master hub up".formatted(number));
    container.network.ip(
        "address add 10.52.0.%d/24 dev eth0".formatted(number), "link set eth0 up");
    publish(spec.host(), "10.52.0." + number);
    container.start(image.call(), spec, home.resolve("hosts"));
    return container;
  }

  /** Rewrites the file in place, because the containers have mounted it. */
  private void publish(String host, String address) throws IOException {
    addresses.put(host, address);
    Files.write(
        home.resolve("hosts"),
        addresses.entrySet().stream()
            .map(each -> "%-15s %s".formatted(each.getValue(), each.getKey()))
            .toList(),
        StandardOpenOption.CREATE);
  }

  /** Starts a class of the tests on the bridge. */
  ChildProcess client(Class<?> main, String... arguments) throws IOException {
    List<String> command =
        Jvm.shortLived(
            "-Xmx384m",
            "-Djdk.net.hosts.file=" + home.resolve("hosts"),
            "-cp",
            System.getProperty("java.class.path"),
            main.getName());
    command.addAll(List.of(arguments));
    ChildProcess client = new ChildProcess(home.resolve("client-" + started.size()));
    started.add(client);
    client.start(hub.command(command));
    return client;
  }

  /** Starts an S3 server on the bridge, and returns its URL. */
  String startS3() throws IOException {
    String address = BRIDGE + ":9000";
    started.add(new S3Server(volume("minio"), address, hub.command().words()));
    return "http://" + address;
  }

  @Override
  public void afterEach(ExtensionContext test) throws Exception {

    started.forEach(ChildProcess::close);
    if (hub != null) {
      hub.close();
      Command.of("rm", "-rf", home).run().orFail();
    }
  }
}
