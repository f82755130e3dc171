package conclave.cli.backup;

import static java.util.Objects.requireNonNullElse;

import conclave.admin.keys.KeyClient;
import conclave.admin.text.Moment;
import conclave.backup.repository.Failures;
import conclave.backup.restore.DataDirectorySource;
import conclave.backup.restore.EtcdImport;
import conclave.backup.restore.EtcdSource;
import conclave.backup.restore.Leftovers;
import conclave.backup.restore.RepositorySource;
import conclave.backup.restore.RestoreSource;
import conclave.backup.restore.RestoreSource.Loaded;
import conclave.backup.restore.RestoreToken;
import conclave.backup.restore.SnapshotSource;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.HistoryFailure;
import conclave.cli.common.MomentOption;
import conclave.cli.common.TargetOptions;
import conclave.cli.common.VisibleText;
import conclave.etcd.snapshot.EtcdSnapshotReader;
import conclave.history.HistoryException;
import conclave.launch.LaunchException;
import conclave.launch.etcd.EtcdStart;
import conclave.launch.recover.LostWithdrawals;
import conclave.launch.recover.NumberWarnings;
import conclave.protocol.ShellWords;
import conclave.protocol.Zxid;
import conclave.server.config.ServerConfig;
import conclave.server.host.ServerFiles;
import conclave.state.LastChange;
import conclave.state.Lineage;
import conclave.state.Margins;
import conclave.state.StateMachine;
import conclave.storage.DataDirectoryException;
import conclave.storage.RealDisk;
import conclave.storage.directory.ServerPaths;
import conclave.storage.recovery.EmptyDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code conclave restore}. */
@Command(
    name = "restore",
    header = "Write a stopped server's data from a backup",
    description =
        "Fills the empty dataDir of a server, and never overwrites data. For an ensemble, it "
            + "prints a command with a token, which the other members run. The result is a new "
            + "ensemble: old sessions have ended, and old members can't join it.",
    footer = {
      "  conclave restore /backup/zk --to \"10m ago\" --config zoo.cfg",
      "  conclave restore tree.snapshot --config zoo.cfg",
      "  conclave restore etcd.db --into zk1:2379",
      "  conclave restore etcd.db --data-dir /var/lib/etcd"
    })
public final class RestoreCommand implements Callable<Integer> {
  /** The options whose effect a token contains. */
  private static final Set<String> IN_TOKEN =
      Set.of("--to", "--branch", "--epoch-margin", "--revision-margin");

  private static final Set<String> FOR_IMPORT =
      Set.of(
          "--into",
          "--server",
          "--auth",
          "--auth-file",
          "--cacert",
          "--cert",
          "--cert-key",
          "--profile",
          "--jaas",
          "--revision-margin",
          "--dry-run");

  @Parameters(
      index = "0",
      paramLabel = "SOURCE",
      description =
          "A repository, a server's dataDir, or a snapshot file of Conclave, ZooKeeper or etcd.")
  String location = "";

  @Option(
      names = "--config",
      paramLabel = "ZOO_CFG",
      description = "The configuration of the server to restore.")
  @Nullable Path configFile;

  @Option(
      names = "--log-dir",
      paramLabel = "DIR",
      description = "The dataLogDir that belongs to SOURCE, if it has one.")
  @Nullable Path sourceLogDir;

  @Option(
      names = "--into",
      paramLabel = "HOSTS",
      description =
          "Instead of --config: add a snapshot of etcd to a running ensemble without keys, by its ports for etcd.")
  @Nullable String into;

  @Mixin TargetOptions ensemble = new TargetOptions();

  @Option(
      names = "--to",
      paramLabel = "POINT",
      description = "The point in time to restore: " + Moment.FORMS + ". Default: latest.")
  String to = "latest";

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description = "Repeat the restore of the first member, which has printed this token.")
  @Nullable String tokenText;

  @Option(
      names = "--epoch-margin",
      paramLabel = "N",
      description =
          "Begin at least N above the highest epoch in the backup. Default: the clock's epoch; 1000 with etcd's flags and snapshot.")
  @Nullable Long epochMargin;

  @Option(
      names = {"--revision-margin", "--bump-revision"},
      paramLabel = "N",
      description =
          "The same for the revision of etcd's keys. Default: the clock's revision; 1000000000 with etcd's flags and snapshot.")
  @Nullable Long revisionMargin;

  @Option(
      names = "--without-users",
      description = "Restore data from before etcd's users were enabled, which opens etcd's port.")
  boolean isWithoutUsers;

  @Option(
      names = "--dry-run",
      description = "Read the backup and print the plan, but write nothing. Needs no --config.")
  boolean dryRun;

  @Mixin EtcdMemberOptions etcdMember = new EtcdMemberOptions();

  @Mixin ArchiveOptions repository = new ArchiveOptions();
  @Spec @Nullable CommandSpec spec;

  private boolean printsNextSteps = true;

  /** Returns the command for a caller that starts the server itself. */
  public static RestoreCommand withoutNextSteps() {
    RestoreCommand command = new RestoreCommand();
    command.printsNextSteps = false;
    return command;
  }

  @Override
  public Integer call() throws CommandFailure {
    return HistoryFailure.explained(this::restore);
  }

  private int restore() throws CommandFailure, HistoryException {
    if (into != null || ensemble.typedServers() != null) {
      return importInto(into);
    }
    EtcdStart.RestoredMember member = etcdMember.member();
    if (member != null && configFile != null) {
      throw new CommandFailure(ExitCode.USAGE, "Remove --config, or the flags of etcd.");
    }
    if (member == null && configFile == null && !dryRun) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "Name the server's configuration with --config. For \"conclave etcd\", use --data-dir.");
    }
    RestoreToken given = givenToken();
    if (given != null) {
      repository.branch = given.branch();
    }
    Moment moment = given == null ? MomentOption.past(to) : new Moment.AtZxid(given.zxid());
    ServerConfig config =
        member != null ? member.config() : configFile == null ? null : ConfigFiles.load(configFile);
    EmptyDirectories target =
        config == null ? null : new EmptyDirectories(new RealDisk(), ServerFiles.options(config));
    try {
      if (target != null && !dryRun && (member == null || !member.isUnfinished())) {
        target.check();
      }
      long firstRevision = config == null ? 0 : config.ports().etcd().firstRevision();
      boolean servesKeys = firstRevision > 0;
      Leftovers leftovers =
          config == null || given != null
              ? Leftovers.NONE
              : Leftovers.in(
                  List.of(
                      member == null ? config.directories().dataDir() : member.directory(),
                      config.directories().dataDir()),
                  config.directories().dataLogDir(),
                  servesKeys);
      RestoreSource source = source(config);
      boolean needsUsers =
          servesKeys
              && given == null
              && !isWithoutUsers
              && (leftovers.hasUsers()
                  || (!(moment instanceof Moment.Latest) && endsWithUsers(source)));
      Loaded data = source.load(moment);
      if (needsUsers && !data.keys().auth().isEnabled()) {
        throw new CommandFailure(
            ExitCode.REFUSED,
            "etcd's users are enabled in later data, but not in this data, so any client could use etcd's port. Restore later data. Or add --without-users, and enable the users before clients can reach the port. Nothing was changed.");
      }
      // As in etcd, the new members and their cluster token determine the cluster id.
      if (given == null ? member != null : !given.isFor(data)) {
        data = data.withClusterId(0);
      }
      // Runbooks for etcd run the same command on each member, and pass on no token.
      boolean isRepeatable = member != null && source instanceof EtcdSource;
      RestoreToken token =
          given != null
              ? given
              : member != null && isRepeatable
                  ? derive(data, member)
                  : choose(data.notBelow(0, firstRevision), leftovers);
      List<String> warnings =
          NumberWarnings.of(
              LastChange.of(data.state()),
              member == null && servesKeys && data.highestRevision() == 0 && token.revision() > 0);
      StateMachine state = token.apply(data);
      String place = target == null ? "" : " into " + target.options().dataDir().toAbsolutePath();
      print("Restoring " + location + place);
      printPlan(moment, data, token);
      warnings.forEach(warning -> print("  " + warning));
      if (config != null) {
        LostWithdrawals.warning(config).ifPresent(warning -> print("  " + warning));
      }
      if (dryRun || target == null || config == null) {
        print("Nothing was written.");
      } else {
        fill(target, state, member);
        if (printsNextSteps) {
          printNextSteps(config, token, isRepeatable);
        }
      }
      return ExitCode.DONE;
    } catch (DataDirectoryException e) {
      throw new CommandFailure(ExitCode.REFUSED, e.getMessage() + ". Nothing was changed.", e);
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.NO_CONNECTION,
          "The server's files can't be written: " + Failures.reason(e) + ".",
          e);
    }
  }

  /** A source whose end can't be read shows nothing. */
  private static boolean endsWithUsers(RestoreSource source) {
    try {
      Loaded latest = source.load(new Moment.Latest());
      latest.state().release();
      return latest.keys().auth().isEnabled();
    } catch (HistoryException unreadable) {
      return false;
    }
  }

  private static void fill(
      EmptyDirectories target, StateMachine state, EtcdStart.@Nullable RestoredMember member)
      throws IOException, CommandFailure {
    if (member == null) {
      target.fill(state);
      return;
    }
    try {
      member.begin();
      target.fill(state);
      member.finish();
    } catch (LaunchException e) {
      throw EtcdMemberOptions.failure(e);
    }
  }

  private RestoreToken derive(Loaded data, EtcdStart.RestoredMember member)
      throws HistoryException {
    // For etcdutl, 0 is the default.
    boolean hasMargin = revisionMargin != null && revisionMargin != 0;
    Margins margins =
        new Margins(
            requireNonNullElse(epochMargin, Margins.FIXED.epochs()),
            hasMargin ? Objects.requireNonNull(revisionMargin) : Margins.FIXED.revisions());
    return RestoreToken.fixed(data, margins).withIdOf(member.ensemble());
  }

  private RestoreToken choose(Loaded data, Leftovers leftovers) throws HistoryException {
    // With --revision-margin, data without keys gets a revision, too.
    long revision = Math.max(leftovers.revision(), revisionMargin == null ? 0 : 1);
    return RestoreToken.byClock(
        data.notBelow(leftovers.epoch(), revision),
        new Margins(requireNonNullElse(epochMargin, 1L), requireNonNullElse(revisionMargin, 1L)),
        System.currentTimeMillis());
  }

  private int importInto(@Nullable String hosts) throws CommandFailure, HistoryException {
    for (OptionSpec option : givenOptions()) {
      if (!FOR_IMPORT.contains(option.longestName())) {
        throw new CommandFailure(
            ExitCode.USAGE, "Remove " + option.longestName() + ": it doesn't apply to --into.");
      }
    }
    new EtcdImport(KeyClient.of(ensemble.target(hosts)), RestoreCommand::print)
        .run(Path.of(location), requireNonNullElse(revisionMargin, 1L), dryRun);
    return ExitCode.DONE;
  }

  /** Recognises the kind of the backup. */
  private RestoreSource source(@Nullable ServerConfig config) throws CommandFailure {
    if (!location.contains("://") && isDataDirectory(Path.of(location))) {
      return new DataDirectorySource(
          Path.of(location), requireNonNullElse(sourceLogDir, Path.of(location)));
    }
    if (sourceLogDir != null) {
      throw new CommandFailure(ExitCode.USAGE, "Remove --log-dir: " + location + " is no dataDir.");
    }
    if (location.contains("://") || Files.isDirectory(Path.of(location))) {
      return new RepositorySource(repository.open(location));
    }
    if (EtcdSnapshotReader.recognises(Path.of(location))) {
      return config == null
          ? new EtcdSource(Path.of(location), Long.MAX_VALUE)
          : EtcdSource.forServer(Path.of(location), config);
    }
    return new SnapshotSource(Path.of(location));
  }

  private boolean isDataDirectory(Path path) throws CommandFailure {
    return ServerPaths.isDataDirectory(path) && !RepositoryOptions.isRepository(location);
  }

  private @Nullable RestoreToken givenToken() throws CommandFailure, HistoryException {
    if (tokenText == null) {
      return null;
    }
    for (OptionSpec option : givenOptions()) {
      if (IN_TOKEN.contains(option.longestName())) {
        throw new CommandFailure(
            ExitCode.USAGE, "Remove " + option.longestName() + ": the token determines it.");
      }
    }
    return RestoreToken.parse(tokenText);
  }

  private List<OptionSpec> givenOptions() {
    return Objects.requireNonNull(spec).commandLine().getParseResult().matchedOptions();
  }

  private static void printPlan(Moment moment, Loaded data, RestoreToken token) {
    if (moment instanceof Moment.AtTime at) {
      print("  Point in time: " + Moment.text(at.time()));
    }
    data.notes().forEach(note -> print("  " + note));
    StateMachine state = data.state();
    print(
        "  Znodes: %s. Keys: %s. Sessions and their ephemerals have ended."
            .formatted(state.nodeCount(), data.keys().keyCount()));
    print("  New ensemble id: " + Lineage.format(state.lineage().ensembleId()));
    print(
        "  New epoch: %s (the backup's highest is %s)"
            .formatted(token.epoch(), Zxid.epoch(data.highestZxid())));
    if (token.revision() != 0) {
      print(
          "  New revision: %s (the backup's highest is %s); older ones are compacted"
              .formatted(token.revision(), data.highestRevision()));
    }
  }

  private void printNextSteps(ServerConfig config, RestoreToken token, boolean isRepeatable)
      throws IOException {
    Path dataDir = config.directories().dataDir();
    Path files = dataDir.resolve("version-2");
    String owner = Files.getOwner(dataDir).getName();
    if (!Files.getOwner(files).getName().equals(owner)) {
      print(
          "The new files don't belong to "
              + owner
              + ", who owns dataDir. If the server runs as that user, change their owner.");
    }
    if (config.ensemble().servers().size() < 2) {
      print("Restored. Start the server.");
    } else if (tokenText != null || isRepeatable) {
      print("Restored. Start the servers when all members are restored.");
    } else {
      String own = configFile == null ? "name, URL and directories" : "zoo.cfg";
      print(
          "Restored. Run this on every other member with its own "
              + own
              + ", and then start all servers:");
      print("  " + commandWith(token));
    }
  }

  private String commandWith(RestoreToken token) {
    List<String> words = new ArrayList<>(List.of("conclave", "restore", location));
    for (OptionSpec option : givenOptions()) {
      if (!IN_TOKEN.contains(option.longestName())) {
        words.add(option.longestName());
        if (option.arity().max() > 0) {
          words.addAll(option.originalStringValues());
        }
      }
    }
    words.addAll(List.of("--token", token.text()));
    return words.stream().map(ShellWords::quoted).collect(Collectors.joining(" "));
  }

  private static void print(String line) {
    System.out.println(VisibleText.of(line));
  }
}
