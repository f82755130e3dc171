package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.harness.ChildProcess;
import conclave.harness.FreePorts;
import conclave.protocol.CreateMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/operate/security.md on an open ensemble with data. */
@Tag("slow")
@Timeout(900)
class SecurityChecklistTest {
  private static final List<Integer> IDS = List.of(1, 2, 3);

  @TempDir Path home;
  @AutoClose private ManualEnsemble ensemble;
  private final int plainPort = FreePorts.next();

  @Test
  void theChecklistLeavesNothingExposed() throws Exception {
    ensemble = new ManualEnsemble(home);
    startOpenEnsemble();
    String plain = "127.0.0.1:%d,127.0.0.2:%1$d,127.0.0.3:%1$d".formatted(plainPort);
    try (ConclaveClient client = ConclaveClient.connect(plain).join()) {
      client.blocking().createWithParents("/kafka/topics", new byte[] {'1'}, CreateMode.PERSISTENT);
    }
    ensemble.run(0, "conclave key put --server " + plain + " kafka/a 2");
    assertThat(ensemble.run(1, "conclave status --security " + plain))
        .contains("joins the ensemble", "reads settings", "all keys", "may change /kafka");

    for (ManualEnsemble.Block block :
        ManualEnsemble.blocks("security.md", "Secure an existing ensemble")) {
      if (block.language().equals("properties")) {
        roll(block.lines());
      } else if (block.language().equals("sh")) {
        for (String line : block.lines()) {
          ensemble.follow(line);
        }
      }
    }

    assertThat(ensemble.run(0, "conclave status --security --profile admin.profile"))
        .endsWith("No data is exposed.\n");
    assertThat(ensemble.run(0, "conclave get --profile kafka/client.profile /kafka/topics"))
        .contains("1");
    assertThat(ensemble.run(0, "conclave key get --profile kafka/client.profile kafka/a"))
        .contains("2");
    ensemble.run(
        1,
        "conclave create -p --profile kafka/client.profile /zookeeper/quota/zookeeper/clients/default");
  }

  private Path config(int id) {
    return home.resolve("old" + id + ".cfg");
  }

  private void startOpenEnsemble() throws Exception {
    for (int id : IDS) {
      Path data = Files.createDirectories(home.resolve("data" + id));
      Files.writeString(data.resolve("myid"), id + "\n");
      List<String> lines =
          new ArrayList<>(List.of("dataDir=" + data, "initLimit=10", "syncLimit=5"));
      lines.addAll(
          List.of(
              "clientPort=" + plainPort,
              "etcdClientPort=" + ensemble.etcdPort,
              "admin.serverPort=" + ensemble.adminPort));
      for (String address :
          List.of("clientPortAddress", "etcdClientPortAddress", "admin.serverAddress")) {
        lines.add(address + "=" + ManualEnsemble.host(id));
      }
      IDS.forEach(each ->
          lines.add(ensemble.localised("server.%d=zk%1$d.example.com:2888:3888".formatted(each))));
      Files.write(config(id), lines);
      ensemble.servers.put(
          ManualEnsemble.host(id), ensemble.start("conclave server " + config(id)));
    }
    ensemble.awaitServers();
  }

  /** Each member's folder of init stands for its /etc/conclave. */
  private void roll(List<String> settings) throws Exception {
    for (int id : IDS) {
      String host = ManualEnsemble.host(id);
      List<String> lines = new ArrayList<>(Files.readAllLines(config(id)));
      for (String setting : settings) {
        lines.removeIf(line -> line.startsWith(setting.substring(0, setting.indexOf('=') + 1)));
        lines.add(
            ensemble.localised(setting).replace("/etc/conclave", home.resolve(host).toString()));
        if (setting.startsWith("secureClientPort=")) {
          lines.add("secureClientPortAddress=" + host);
        }
        if (setting.startsWith("protect.root=")) {
          lines.removeIf(line -> line.startsWith("clientPort"));
        }
      }
      Files.write(config(id), lines);
      ChildProcess server = ensemble.servers.get(host);
      assertThat(server.stop()).isZero();
      server.startAgain();
      ensemble.awaitServers();
    }
  }
}
