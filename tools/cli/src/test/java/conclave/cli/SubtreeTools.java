package conclave.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.Target;
import conclave.cli.common.Captured;
import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.console.Console;
import conclave.console.ConsoleOptions;
import conclave.console.access.Backend;
import conclave.console.ensemble.Member;
import conclave.harness.Http;
import conclave.history.DataDirectory;
import conclave.history.HistoryException;
import conclave.protocol.CreateMode;
import conclave.server.auth.Identities;
import conclave.testkit.TestServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;

/** A server, and the commands and HTTP requests that work on its subtrees. */
final class SubtreeTools implements AutoCloseable {
  static final String SUPER = "super:secret";
  static final String OWNER = "owner:secret";
  static final String ANONYMOUS = "";

  final TestServer server;

  /** A session of the super user. */
  final ConclaveClient client;

  private Console console;

  SubtreeTools(String... settings) {
    List<String> all = new ArrayList<>(List.of(settings));
    all.add("extendedTypesEnabled=true");
    all.add("enforceQuota=true");
    all.add("DigestAuthenticationProvider.superDigest=" + Identities.digest("SHA1", SUPER));
    server = TestServer.start(all.toArray(String[]::new));
    client =
        ConclaveClient.connect(
                server.connectString(),
                ClientOptions.defaults().withCredentials("digest", SUPER.getBytes(UTF_8)))
            .join();
  }

  /** Runs a command against the server, and returns its output. */
  String run(Captured captured, int exitCode, String login, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(1, List.of("--server", server.connectString()));
    if (!login.isEmpty()) {
      all.addAll(1, List.of("--auth", "digest:" + login));
    }
    if (words[0].equals("undo")) {
      all.addAll(1, List.of("--from", server.dataDir().toString()));
    }
    captured.reset();
    assertThat(Main.execute(all.toArray(String[]::new)))
        .as(() -> all + "\n" + captured.out() + captured.err())
        .isEqualTo(exitCode);
    return captured.out();
  }

  /** Sends a request to a console, and returns the answer's body. */
  String http(int status, String login, String method, String target, String body) {
    Http api = Http.at(console().url() + "api/v1/").login(login);
    var answer =
        api.sendAsync(api.request(method, target, body), HttpResponse.BodyHandlers.ofString())
            .join();
    assertThat(answer.statusCode()).as(() -> target + ": " + answer.body()).isEqualTo(status);
    return answer.body();
  }

  Console console() {
    if (console == null) {
      Member member =
          new Member(
              InetSocketAddress.createUnresolved("127.0.0.1", server.server().clientPort()), null);
      try {
        console =
            new Console(
                new ConsoleOptions(
                    new ConsoleOptions.Port(
                        new InetSocketAddress("127.0.0.1", 0), null, false, List.of(), List.of()),
                    new Backend(Target.of(server.connectString()), "SHA1", 0xfffff),
                    () -> List.of(member),
                    null,
                    DataDirectory.open(server.dataDir(), server.dataDir())));
      } catch (IOException | HistoryException e) {
        throw new AssertionError(e);
      }
    }
    return console;
  }

  /** Returns the present as a moment for {@code undo}. */
  String moment() {
    return "0x" + Long.toHexString(client.setData("/", null).join().orThrow().mzxid());
  }

  /** Creates a sequential child, and returns its number. */
  long enqueue(String parent) {
    String path =
        client
            .create(parent + "/i-", null, CreateMode.PERSISTENT_SEQUENTIAL)
            .join()
            .orThrow()
            .path();
    return Long.parseLong(path.substring(path.length() - 10));
  }

  /** Creates a queue, and consumes its first items. */
  void queue(String path, int created, int consumed) {
    client.ensurePath(path).join();
    for (int i = 0; i < created; i++) {
      long number = enqueue(path);
      if (i < consumed) {
        client.delete("%s/i-%010d".formatted(path, number)).join().orThrow();
      }
    }
  }

  @Override
  public void close() {
    if (console != null) {
      console.close();
    }
    client.close();
    server.close();
  }
}
