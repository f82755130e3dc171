package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Target;
import conclave.cli.common.Captured;
import conclave.client.ConclaveClient;
import conclave.console.Console;
import conclave.console.ConsoleOptions;
import conclave.console.access.Backend;
import conclave.console.ensemble.Member;
import conclave.harness.CpuTime;
import conclave.harness.Http;
import conclave.history.DataDirectory;
import conclave.report.json.Json;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A new server with a console, and the CPU time of each step that {@link GrowthTest} takes. */
final class GrowthSite implements AutoCloseable {
  final Map<String, Long> nanos = new LinkedHashMap<>();
  final TestServer server;
  final ConclaveClient client;
  final Path dir;
  Http api;

  private final Console console;
  private final Captured captured;

  GrowthSite(Path parent, Captured captured) throws Exception {
    this.captured = captured;
    dir = Files.createTempDirectory(parent, "site");
    server =
        TestServer.start(
            "forceSync=no",
            "maxClientCnxns=0",
            "snapCount=10000000",
            "4lw.commands.whitelist=*",
            "admin.enableServer=true",
            "admin.serverAddress=127.0.0.1",
            "admin.serverPort=0",
            "etcdClientPort=0");
    client = ConclaveClient.connect(server.connectString()).join();
    URI etcd = URI.create("http://127.0.0.1:" + server.server().etcdClientPort());
    URI admin = URI.create("http://127.0.0.1:" + server.server().adminPort() + "/commands");
    Member member =
        new Member(
            new InetSocketAddress("127.0.0.1", server.port()), new HttpEndpoint(admin, null));
    console =
        new Console(
            new ConsoleOptions(
                new ConsoleOptions.Port(
                    new InetSocketAddress("127.0.0.1", 0), null, false, List.of(), List.of()),
                new Backend(Target.of(server.connectString()), "SHA1", 0xfffff),
                () -> List.of(member),
                Target.of(etcd.toString()).withEtcd(List.of(etcd)),
                DataDirectory.open(server.dataDir(), server.dataDir())));
    api = Http.at(console.url() + "api/v1/").limit(Duration.ofMinutes(5));
  }

  void time(String name, CpuTime.Work work) throws Exception {
    nanos.merge(name, CpuTime.nanosOf(work), Long::sum);
  }

  /** Times a command that connects. The words of its name come first. */
  String ask(String name, Object... arguments) throws Exception {
    Stream<Object> target = Stream.of("--server", server.connectString());
    if (name.startsWith("shell ")) {
      Stream<Object> words = Stream.of((Object[]) name.substring(6).split(" "));
      return run(name, "shell", Stream.of(target, words, Stream.of(arguments)).flatMap(s -> s));
    }
    return run(name, name, Stream.concat(target, Stream.of(arguments)));
  }

  /** Times a command that works on files. */
  String run(String name, Object... arguments) throws Exception {
    return run(name, name, Stream.of(arguments));
  }

  private String run(String name, String command, Stream<Object> arguments) throws Exception {
    String[] words =
        Stream.concat(Stream.of(command.split(" ")), arguments.map(String::valueOf))
            .toArray(String[]::new);
    captured.reset();
    time(
        name,
        () -> assertThat(Main.execute(words)).as(() -> name + ": " + captured.err()).isZero());
    return captured.out();
  }

  /** Times an operation of the HTTP API. */
  String call(String operation, String method, String target, String body) throws Exception {
    String[] answer = new String[1];
    time(operation, () -> answer[0] = send(method, target, body));
    return answer[0];
  }

  String get(String operation, String target) throws Exception {
    return call(operation, "GET", target, "");
  }

  /** Times all pages of a list. The target ends with a parameter. */
  void pages(String operation, String target, CpuTime.Work betweenPages) throws Exception {
    time(
        operation,
        () -> {
          for (String after = ""; after != null; betweenPages.run()) {
            after =
                Json.parseObject(send("GET", target + after, "")).get("next") instanceof String next
                    ? "&after=" + URLEncoder.encode(next, StandardCharsets.UTF_8)
                    : null;
          }
        });
  }

  void pages(String operation, String target) throws Exception {
    pages(operation, target, () -> {});
  }

  String send(String method, String target, String body) throws IOException {
    var answer = api.send(method, target, body);
    assertThat(answer.statusCode()).as(() -> method + " " + answer.body()).isBetween(200, 299);
    return answer.body();
  }

  @Override
  public void close() {
    client.close();
    console.close();
    server.close();
  }
}
