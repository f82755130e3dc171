package conclave.releases;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.backup.capture.ContinuousBackup;
import conclave.backup.capture.MetricsPort;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import conclave.server.ConclaveServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names of the metrics in {@code mntr}, and their names, types and labels for Prometheus. */
final class Metrics implements Surface {
  private static final String TYPE = "# TYPE ";
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*)\"");

  /** Metrics that depend on the operating system, or on when garbage is collected. */
  private static final Pattern OF_THE_PLATFORM =
      Pattern.compile("process_(virtual|resident)_memory_bytes|jvm_memory_pool_allocated.*");

  @Override
  public String fileName() {
    return "metrics.txt";
  }

  @Override
  public Facts observe(Set<String> subjects) throws Exception {
    return Deployment.observe(deployment -> {
      Facts facts = new Facts();
      for (ConclaveServer server : deployment.servers()) {
        mntr(server).lines().forEach(line -> facts.add("mntr", mntrName(line)));
        add("server", Http.at(server.metricsPort()), facts);
        add("etcd", Http.at(server.etcdClientPort()), facts);
      }
      add("failover", deployment.controller(), facts);
      addBackup(facts);
      return facts;
    });
  }

  /** A backup has all its metrics before it runs. */
  private static void addBackup(Facts facts) throws IOException, InterruptedException {
    Http http = Http.at(FreePorts.next());
    MetricsPort port =
        new MetricsPort(
            new InetSocketAddress("127.0.0.1", http.port()),
            new ContinuousBackup(null, null, null));
    try (port) {
      add("backup", http, facts);
    }
  }

  private static String mntr(ConclaveServer server) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
      socket.getOutputStream().write("mntr".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  /** The namespaces that a server reports depend on its role. */
  private static String mntrName(String line) {
    return line.split("\t")[0].replaceFirst(
        "(app\\d|failover|zookeeper)(?=_\\w*per_namespace)", "X");
  }

  private static void add(String port, Http http, Facts facts)
      throws IOException, InterruptedException {
    describe(port + " /metrics", http.get("/metrics").body(), facts);
  }

  static void describe(String subject, String page, Facts facts) {
    for (String line : page.lines().filter(each -> !each.isBlank()).toList()) {
      String text = line.startsWith(TYPE) ? line.substring(TYPE.length()) : line;
      String name = text.split("[ {]")[0];
      if (text.startsWith("#") || OF_THE_PLATFORM.matcher(name).matches()) {
        continue;
      }
      facts.add(subject, line.startsWith(TYPE) ? text.replace(" ", " is a ") : name);
      Matcher label = LABEL.matcher(text);
      while (label.find()) {
        boolean isQuantile = label.group(1).equals("quantile");
        facts.add(subject, name + "{" + (isQuantile ? label.group() : label.group(1)) + "}");
      }
    }
  }
}
