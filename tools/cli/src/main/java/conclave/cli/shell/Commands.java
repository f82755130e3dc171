package conclave.cli.shell;

import conclave.cli.shell.servers.ConfigCommand;
import conclave.cli.shell.servers.ReconfigCommand;
import conclave.cli.shell.servers.TopCommand;
import conclave.cli.shell.session.CommandSet;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.subtrees.DelQuotaCommand;
import conclave.cli.shell.subtrees.DeleteAllCommand;
import conclave.cli.shell.subtrees.DiffCommand;
import conclave.cli.shell.subtrees.ExportCommand;
import conclave.cli.shell.subtrees.FindCommand;
import conclave.cli.shell.subtrees.ImportCommand;
import conclave.cli.shell.subtrees.ListQuotaCommand;
import conclave.cli.shell.subtrees.SetQuotaCommand;
import conclave.cli.shell.subtrees.TreeCommand;
import conclave.cli.shell.watches.AddWatchCommand;
import conclave.cli.shell.watches.PrintWatchesCommand;
import conclave.cli.shell.watches.RemoveWatchesCommand;
import conclave.cli.shell.watches.WatchCommand;
import conclave.cli.shell.znodes.CreateCommand;
import conclave.cli.shell.znodes.DeleteCommand;
import conclave.cli.shell.znodes.EditCommand;
import conclave.cli.shell.znodes.GetAclCommand;
import conclave.cli.shell.znodes.GetAllChildrenNumberCommand;
import conclave.cli.shell.znodes.GetCommand;
import conclave.cli.shell.znodes.GetEphemeralsCommand;
import conclave.cli.shell.znodes.LsCommand;
import conclave.cli.shell.znodes.SetAclCommand;
import conclave.cli.shell.znodes.SetCommand;
import conclave.cli.shell.znodes.StatCommand;
import conclave.cli.shell.znodes.SyncCommand;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The commands of the shell, by name. */
final class Commands implements CommandSet {
  /** Alternative names that users know from other shells and older versions of zkCli. */
  private static final Map<String, String> ALIASES =
      Map.of("rm", "delete", "rmr", "deleteall", "cat", "get", "?", "help");

  private final TreeMap<String, Supplier<ShellCommand>> byName =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /**
   * Commands are instantiated on first use: reading all annotations would take longer than a
   * request.
   */
  private final Map<String, CommandLine> made = new HashMap<>();

  private Commands() {}

  /** Returns an empty set, which loads no command's class. */
  static Commands none() {
    return new Commands();
  }

  /**
   * Returns all commands.
   *
   * @param version the output of the command {@code version}
   * @param environment returns the environment variables that name the editor
   */
  static Commands all(String version, Function<String, @Nullable String> environment) {
    Commands commands = new Commands();
    Map<String, Supplier<ShellCommand>> all = commands.byName;
    all.put("addauth", AddAuthCommand::new);
    all.put("addWatch", AddWatchCommand::new);
    all.put("close", CloseCommand::new);
    all.put("config", ConfigCommand::new);
    all.put("connect", ConnectCommand::new);
    all.put("create", CreateCommand::new);
    all.put("delquota", DelQuotaCommand::new);
    all.put("deleteall", DeleteAllCommand::new);
    all.put("delete", DeleteCommand::new);
    all.put("diff", DiffCommand::new);
    all.put("edit", () -> new EditCommand(environment));
    all.put("exit", QuitCommand::new);
    all.put("export", ExportCommand::new);
    all.put("find", FindCommand::new);
    all.put("getAcl", GetAclCommand::new);
    all.put("getAllChildrenNumber", GetAllChildrenNumberCommand::new);
    all.put("get", GetCommand::new);
    all.put("getEphemerals", GetEphemeralsCommand::new);
    all.put("help", HelpCommand::new);
    all.put("history", HistoryCommand::new);
    all.put("import", ImportCommand::new);
    all.put("listquota", ListQuotaCommand::new);
    all.put("ls", LsCommand::new);
    all.put("printwatches", PrintWatchesCommand::new);
    all.put("quit", QuitCommand::new);
    all.put("reconfig", ReconfigCommand::new);
    all.put("redo", RedoCommand::new);
    all.put("removewatches", RemoveWatchesCommand::new);
    all.put("setAcl", SetAclCommand::new);
    all.put("set", SetCommand::new);
    all.put("setquota", SetQuotaCommand::new);
    all.put("stat", StatCommand::new);
    all.put("sync", SyncCommand::new);
    all.put("top", TopCommand::new);
    all.put("tree", TreeCommand::new);
    all.put("version", () -> new VersionCommand(version));
    all.put("watch", WatchCommand::new);
    all.put("whoami", WhoAmICommand::new);
    return commands;
  }

  /** Whether a command with this name exists, ignoring case. */
  boolean has(String name) {
    return byName.containsKey(canonical(name));
  }

  /** Returns the command with this name, ignoring case, or null. */
  @Override
  public @Nullable CommandLine find(String name) {
    return has(name) ? made.computeIfAbsent(byName.floorKey(canonical(name)), this::make) : null;
  }

  private static String canonical(String name) {
    return ALIASES.getOrDefault(name.toLowerCase(Locale.ROOT), name);
  }

  private CommandLine make(String name) {
    CommandSpec spec = spec(name).name(name).preprocessor(new OptionsFirst());
    return new CommandLine(spec).setExpandAtFiles(false).setOverwrittenOptionsAllowed(true);
  }

  /** Creates a new instance of the command with exactly this name. */
  CommandSpec spec(String name) {
    Supplier<ShellCommand> command = byName.get(name);
    if (command == null) {
      throw new IllegalArgumentException("no command " + name);
    }
    return CommandSpec.forAnnotatedObject(command.get());
  }

  /** The names of all commands, sorted. */
  @Override
  public Set<String> names() {
    return Collections.unmodifiableSet(byName.keySet());
  }

  /** All commands, sorted by name. */
  @Override
  public List<CommandSpec> all() {
    return byName.keySet().stream()
        .map(name -> made.computeIfAbsent(name, this::make).getCommandSpec())
        .toList();
  }
}
