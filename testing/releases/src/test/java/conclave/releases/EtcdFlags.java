package conclave.releases;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The flags of {@code conclave etcd}, also as variables and in a file, and the settings that they
 * become. All flags are passed together, because each run starts a JVM.
 */
final class EtcdFlags implements Surface {
  private static final String PRINT = "etcd --print-config";

  /** The flags with an effect, each with a value that shows it. No port is opened. */
  private static final String HONOURED =
      """
      --name=a --data-dir=data --wal-dir=wal
      --listen-client-urls=https://127.0.0.1:1001 --listen-client-http-urls=http://127.0.0.1:1002
      --advertise-client-urls=https://127.0.0.1:1003 --listen-metrics-urls=http://127.0.0.1:1004
      --listen-peer-urls=https://127.0.0.1:1005 --initial-advertise-peer-urls=https://127.0.0.1:1006
      --initial-cluster=a=https://127.0.0.1:1006,b=https://127.0.0.1:1007,c=https://127.0.0.1:1008
      --initial-cluster-state=new --initial-cluster-token=token --election-timeout=1500
      --quota-backend-bytes=10000000 --auto-compaction-mode=revision --auto-compaction-retention=700
      --max-txn-ops=300 --max-request-bytes=1000000 --max-concurrent-streams=500
      --experimental-watch-progress-notify-interval=7s --warning-apply-duration=250ms
      --grpc-keepalive-min-time=3s --auth-token-ttl=1
      --log-level=warn --log-format=console --unsafe-no-fsync=true
      --cert-file=cert.pem --key-file=key.pem --trusted-ca-file=ca.pem --client-cert-auth=true
      --peer-cert-file=peer.pem --peer-key-file=peer-key.pem --peer-trusted-ca-file=peer-ca.pem
      --peer-client-cert-file=outgoing.pem --peer-client-key-file=outgoing-key.pem
      --peer-client-cert-auth=true --peer-skip-client-san-verification=true
      --client-cert-allowed-hostname=app.test --peer-cert-allowed-cn=member
      --cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
      --tls-min-version=TLS1.2 --tls-max-version=TLS1.2
      --listen-zookeeper-url=http://127.0.0.1:1009 --listen-console-url=http://127.0.0.1:1010
      """;

  /** These exclude the lists of names above, which they make empty. */
  private static final String OTHER_LISTS =
      " --client-cert-allowed-hostname= --client-cert-allowed-cn=app"
          + " --peer-cert-allowed-cn= --peer-cert-allowed-hostname=member.test";

  @Override
  public String fileName() {
    return "etcd-flags.txt";
  }

  /** The manual lists the other flags. A refused flag is accepted while it is empty. */
  @Override
  public Set<String> candidates() throws IOException {
    Set<String> flags = new TreeSet<>(List.of(HONOURED.split("\\s+")));
    String[] sections =
        Files.readString(Release.PROJECT.resolve("docs/reference/commands/etcd.md"))
            .split("## (Accepted without effect|Refused)");
    String listed = "[|,] `(--[\\w-]+)`";
    Keys.all(listed, sections[1]).forEach(flag -> flags.add(flag + "=1"));
    Keys.all(listed, sections[2]).forEach(flag -> flags.add(flag + "="));
    return flags;
  }

  @Override
  public Facts observe(Set<String> subjects) throws IOException {
    Path work = Files.createTempDirectory("etcd-flags").toRealPath();
    try {
      return observe(subjects.stream().filter(each -> each.startsWith("--")).toList(), work);
    } finally {
      Directories.delete(work);
    }
  }

  private static Facts observe(List<String> flags, Path work) throws IOException {
    Map<String, String> variables = new HashMap<>();
    Map<String, String> yaml = new TreeMap<>();
    for (String flag : flags) {
      String[] parts = flag.substring(2).split("=", 2);
      variables.put("ETCD_" + parts[0].toUpperCase(Locale.ROOT).replace('-', '_'), parts[1]);
      // A flag that an earlier release refused is also listed without a value, which sorts first.
      yaml.put(parts[0], "%s: '%s'".formatted(parts[0], parts[1]));
      if (parts[1].endsWith(".pem")) {
        Files.createFile(work.resolve(parts[1]));
      }
    }
    Files.write(work.resolve("etcd.yaml"), yaml.values());
    Commands commands = new Commands(work);
    List<String> settings = settings(commands, PRINT + " " + String.join(" ", flags));
    assertThat(settings(new Commands(work, variables), PRINT))
        .as("from variables")
        .isEqualTo(settings);
    assertThat(settings(commands, PRINT + " --config-file=etcd.yaml"))
        .as("from a file")
        .isEqualTo(settings);

    Facts facts = new Facts();
    flags.forEach(flag -> facts.add(flag, "is accepted"));
    settings.forEach(line -> facts.add("zoo.cfg with all flags", line));
    settings(commands, PRINT + " " + String.join(" ", flags) + OTHER_LISTS).stream()
        .filter(line -> line.contains("allowedNames"))
        .forEach(line -> facts.add("zoo.cfg with the other lists of names", line));
    // The default quota depends on the heap and the collector.
    settings(commands, PRINT).stream()
        .filter(line -> !line.startsWith("etcdQuotaBackendBytes="))
        .forEach(line -> facts.add("zoo.cfg without flags", line));
    return facts;
  }

  private static List<String> settings(Commands commands, String line) throws IOException {
    return Keys.all(
        "(?m)^([\\w.]+=.*)$", commands.run(line).replace(commands.directory() + "/", ""));
  }
}
