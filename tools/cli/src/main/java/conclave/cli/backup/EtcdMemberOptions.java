package conclave.cli.backup;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.launch.LaunchException;
import conclave.launch.etcd.EtcdStart;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags of {@code etcdutl snapshot restore}, which describe a member that starts as etcd. */
final class EtcdMemberOptions {
  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Instead of --config: the directory of a member for \"conclave etcd\".")
  @Nullable String dataDir;

  @Option(names = "--wal-dir", paramLabel = "DIR", description = "That member's log, as in etcd.")
  @Nullable String walDir;

  @Option(names = "--name", paramLabel = "NAME", description = "That member's name.")
  @Nullable String name;

  @Option(names = "--initial-cluster", paramLabel = "NAME=URL,...", description = "All members.")
  @Nullable String cluster;

  @Option(
      names = "--initial-cluster-token",
      paramLabel = "TOKEN",
      description = "Distinguishes the new ensemble.")
  @Nullable String token;

  @Option(
      names = "--initial-advertise-peer-urls",
      paramLabel = "URL",
      description = "That member's peer URL.")
  @Nullable String peerUrl;

  @Option(
      names = {"--mark-compacted", "--skip-hash-check"},
      description = "No effect: old revisions are always compacted, and a checksum is optional.")
  boolean[] withoutEffect = {};

  /** Returns null unless one of the flags is given. */
  EtcdStart.@Nullable RestoredMember member() throws CommandFailure {
    List<String> words = new ArrayList<>();
    add(words, "data-dir", dataDir);
    add(words, "wal-dir", walDir);
    add(words, "name", name);
    add(words, "initial-cluster", cluster);
    add(words, "initial-cluster-token", token);
    add(words, "initial-advertise-peer-urls", peerUrl);
    try {
      return words.isEmpty()
          ? null
          : new EtcdStart(words, Map.of(), ConfigFiles.systemProperties()).forRestore();
    } catch (LaunchException e) {
      throw failure(e);
    }
  }

  static CommandFailure failure(LaunchException e) {
    return new CommandFailure(
        e.exitCode() == ExitCode.USAGE ? ExitCode.USAGE : ExitCode.REFUSED, e.text(), e);
  }

  private static void add(List<String> words, String flag, @Nullable String value) {
    if (value != null) {
      words.add("--" + flag + "=" + value);
    }
  }
}
