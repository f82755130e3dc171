package conclave.releases;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.harness.FreePorts;
import conclave.harness.MemberPorts;
import conclave.launch.container.ContainerSetup;
import conclave.server.ConclaveServer;
import conclave.server.config.Environment;
import conclave.server.config.ServerConfig;
import conclave.server.loop.FatalErrorHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** The volume of a container whose members were changed, so that they differ from its variables. */
record MemberVolume() implements Artifact {
  private static final String EXPECTED = "files/state.txt";

  @Override
  public String fileName() {
    return "volume.zip";
  }

  @Override
  public void record(Path work) throws Exception {
    ConclaveServer server = start(work, ofAContainer());
    // The server stops before the client, whose ephemerals are part of the state.
    try (ConclaveClient client = Znodes.connectAsOwner("127.0.0.1:" + server.clientPort());
        server) {
      Znodes.write(client, "/app");
      Keys keys = StoredData.keys(server);
      keys.write("app", 100);
      keys.enableUsers();
      client
          .reconfigure(
              "server.2="
                  + MemberPorts.free().peerAddress()
                  + ":observer;127.0.0.1:"
                  + FreePorts.next(),
              null,
              null,
              -1)
          .join()
          .orThrow();
      Files.writeString(work.resolve(EXPECTED), StoredData.describe(client, server).toString());
    }
    // In a container, the paths begin at the root.
    edit(work, "*", text -> text.replace(work.resolve(FILES).toString(), ""));
  }

  @Override
  public void check(Path work) throws Exception {
    useFreePorts(work);
    Map<String, String> ofAPod =
        Map.of("HOSTNAME", "zk-0", "CONCLAVE_REPLICAS", "1", "CONCLAVE_DOMAIN", "zk.invalid");
    for (Map<String, String> variables : List.of(ofAContainer(), ofAPod)) {
      try (ConclaveServer server = start(work, variables);
          ConclaveClient client = Znodes.connectAsOwner("127.0.0.1:" + server.clientPort())) {
        assertThat(server.config().ensemble().servers()).containsOnlyKeys(1L, 2L);
        assertThat(StoredData.describe(client, server))
            .hasToString(Files.readString(work.resolve(EXPECTED)));
      }
    }
  }

  private static void useFreePorts(Path work) throws IOException {
    Map<String, String> moved = new HashMap<>();
    edit(
        work,
        "zoo.cfg.dynamic*",
        text ->
            Pattern.compile(":\\d{4,5}")
                .matcher(text)
                .replaceAll(
                    port -> moved.computeIfAbsent(port.group(), old -> ":" + FreePorts.next())));
  }

  private static void edit(Path work, String glob, UnaryOperator<String> change)
      throws IOException {
    try (var files = Files.newDirectoryStream(work.resolve("files/data/conclave-conf"), glob)) {
      for (Path file : files) {
        Files.writeString(file, change.apply(Files.readString(file)));
      }
    }
  }

  private static Map<String, String> ofAContainer() {
    return Map.of(
        "ZOO_SERVERS",
        "server.1=" + MemberPorts.free().peerAddress(),
        "ZOO_STANDALONE_ENABLED",
        "false",
        "ZOO_RECONFIG_ENABLED",
        "true");
  }

  private static ConclaveServer start(Path work, Map<String, String> members) throws Exception {
    Map<String, String> variables = new HashMap<>(members);
    variables.put("ZOO_DATA_LOG_DIR", "data");
    variables.put("ZOO_ADMINSERVER_ENABLED", "false");
    variables.put("ZOO_CFG_EXTRA", String.join(" ", StoredData.SETTINGS) + " skipACL=yes");
    variables.put("CONCLAVE_CLIENT_PORT", String.valueOf(FreePorts.next()));
    variables.put("CONCLAVE_CLIENT_PORT_ADDRESS", "127.0.0.1");
    ServerConfig config =
        new ContainerSetup(work.resolve(FILES), new Environment(variables), Map.of()).prepare();
    FatalErrorHandler failure =
        (code, what, cause) -> {
          throw new AssertionError(what, cause);
        };
    return ConclaveServer.start(config, failure);
  }
}
