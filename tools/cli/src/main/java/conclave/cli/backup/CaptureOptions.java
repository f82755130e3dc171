package conclave.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.connection.Hosts;
import conclave.admin.connection.Target;
import conclave.admin.member.StateQuery;
import conclave.backup.capture.DirectorySource;
import conclave.backup.capture.EnsembleSource;
import conclave.backup.capture.Source;
import conclave.backup.repository.RefusedBackupException;
import conclave.backup.repository.Repository;
import conclave.backup.store.Retries;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.Explain;
import conclave.cli.common.HistoryFailure;
import conclave.cli.common.TargetOptions;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.ConnectionLostException;
import conclave.history.DataDirectory;
import conclave.protocol.HostPort;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.MembershipText;
import conclave.server.auth.SaslSetupException;
import conclave.server.auth.TlsException;
import conclave.storage.directory.ServerPaths;
import conclave.storage.snapshot.LogHold;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that {@code create} and {@code follow} share. */
final class CaptureOptions {
  private static final int SESSION_TIMEOUT_MS = 10_000;
  private static final int WORD_TIMEOUT_MS = 2_000;
  private static final int PROOF_TIMEOUT_MS = 5_000;

  @Parameters(
      index = "0",
      paramLabel = "HOSTS",
      description =
          "The ensemble's client ports, or the dataDir of a standalone server. Not needed with --server or a profile.")
  String first = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "REPOSITORY",
      description = BackupCommand.REPOSITORY)
  @Nullable String second;

  @Option(
      names = "--config",
      paramLabel = "ZOO_CFG",
      description = "A file with the members' settings for TLS and SASL between servers.")
  @Nullable Path configFile;

  @Option(
      names = "--log-dir",
      paramLabel = "DIR",
      description = "The standalone server's dataLogDir, if it has one.")
  @Nullable Path dataLogDir;

  @Option(
      names = "--standalone",
      description = "Read the dataDir although its server was once a member of an ensemble.")
  boolean isStandalone;

  @Option(
      names = "--spool",
      paramLabel = "DIR",
      description = "Where files wait for their upload. Default: a temporary directory.")
  @Nullable Path spool;

  @Option(
      names = "--new-branch",
      description = "Begin a new branch if the repository doesn't recognise the ensemble.")
  boolean acceptsForeign;

  @Mixin RepositoryOptions access = new RepositoryOptions();
  @Mixin TargetOptions connection = new TargetOptions();

  private final LogHold hold = new LogHold();

  Repository repository(Retries retries) throws CommandFailure {
    return access.open(location(), retries);
  }

  String location() throws CommandFailure {
    if (second != null) {
      return second;
    }
    if (!connection.namesServers() || first.matches("[^/]*:\\d+") || isDataDir(first)) {
      throw new CommandFailure(
          ExitCode.USAGE, "Name the hosts and the repository, as in zk1:2181 /backups/zk.");
    }
    return first;
  }

  private static boolean isDataDir(String text) {
    return ServerPaths.isDataDirectory(Path.of(text));
  }

  private boolean namesDirectory() {
    return second != null && (first.startsWith("/") || first.startsWith(".") || isDataDir(first));
  }

  /** Like {@link #source}, but the files of a standalone server may appear or change later. */
  Source awaitedSource() throws CommandFailure {
    if (!namesDirectory()) {
      return source();
    }
    try {
      directory(Path.of(first));
    } catch (CommandFailure e) {
      if (e.exitCode() == ExitCode.USAGE) {
        throw e;
      }
    }
    return new Source() {
      @Override
      public End read(long afterZxid, Receiver receiver) throws IOException {
        try {
          return directory(Path.of(first)).read(afterZxid, receiver);
        } catch (CommandFailure e) {
          throw new IOException(e.text(), e);
        }
      }

      @Override
      public void close() {
        hold.close();
      }
    };
  }

  Source source() throws CommandFailure {
    if (namesDirectory()) {
      return directory(Path.of(first));
    }
    Target target =
        connection
            .target(second == null ? null : first)
            .with(options -> options.withSessionTimeoutMs(SESSION_TIMEOUT_MS));
    String hosts = target.servers();
    try {
      List<HostPort> listed = target.listed();
      if (hosts.matches("[^/]*/[^/].*")) {
        throw new IllegalArgumentException(
            hosts + " is no dataDir, and a backup can't be limited to a chroot");
      }
      return new EnsembleSource(
          () -> quorumAddresses(target, listed),
          new StateQuery(target, PROOF_TIMEOUT_MS)::named,
          ConfigFiles.quorumSecurity(configFile));
    } catch (IllegalArgumentException | TlsException | SaslSetupException e) {
      throw new CommandFailure(ExitCode.USAGE, e.getMessage() + ".", e);
    }
  }

  private Source directory(Path dataDir) throws CommandFailure {
    DataDirectory files =
        HistoryFailure.explained(
            () -> DataDirectory.open(dataDir, dataLogDir == null ? dataDir : dataLogDir));
    if (files.wasMember() && !isStandalone) {
      throw new CommandFailure(
          ExitCode.USAGE,
          dataDir
              + " belongs to a member of an ensemble, whose log may have uncommitted transactions. Name the ensemble's hosts, or add --standalone if the server now runs alone.");
    }
    return new DirectorySource(files, hold);
  }

  private List<HostPort> quorumAddresses(Target target, List<HostPort> listed) throws IOException {
    List<HostPort> addresses =
        members(target).members().values().stream()
            .filter(member -> !member.observer())
            .flatMap(member -> member.addresses().stream())
            .flatMap(address ->
                hostsFor(address.host(), listed)
                    .map(host -> new HostPort(host, address.quorumPort())))
            .distinct()
            .toList();
    if (addresses.isEmpty()) {
      throw new RefusedBackupException(
          target.servers()
              + " is a standalone server, which has no quorum port. Run the command on its machine, and name its dataDir instead.");
    }
    return addresses;
  }

  /** In containers, each member often has the wildcard address in its own line. */
  private static Stream<String> hostsFor(String configured, List<HostPort> listed) {
    return Hosts.isWildcard(configured)
        ? listed.stream().map(HostPort::host)
        : Stream.of(configured);
  }

  private static MembershipText members(Target target) throws IOException {
    Optional<MembershipText> known = new StateQuery(target, WORD_TIMEOUT_MS).membersAtEtcdPort();
    if (known.isPresent()) {
      return known.get();
    }
    try (ConclaveClient client = TargetOptions.connect(target)) {
      byte[] text = client.getConfig().join().orThrow().data();
      return MembershipText.parse(text == null ? "" : new String(text, UTF_8));
    } catch (CommandFailure e) {
      // The advice of other commands names --server.
      String reason =
          e.getCause() instanceof ConnectionLostException lost
              ? Explain.capital(lost.getMessage()) + "."
              : e.text();
      throw e.exitCode() == ExitCode.USAGE
          ? new RefusedBackupException(e.text())
          : new IOException(reason, e);
    } catch (CompletionException | ConclaveException | MalformedRecordException e) {
      throw new IOException(
          "The members can't be read from /zookeeper/config: "
              + ConclaveException.causeOf(e).getMessage(),
          e);
    }
  }
}
