package conclave.cli;

import static conclave.cli.CommandTable.Trait.CONNECTS;
import static conclave.cli.CommandTable.Trait.DESTROYS;
import static conclave.cli.CommandTable.Trait.REPORTS;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** What kind of command each one is. A new command needs a row here. */
final class CommandTable {
  enum Trait {
    CONNECTS,
    REPORTS,
    DESTROYS
  }

  static final Map<String, Set<Trait>> ROWS = new LinkedHashMap<>();

  static {
    add("demo, server, etcd, container, ensemble, simulate, bench, completion, generate-pages");
    add("log chop, log recover, backup reindex");
    add("report", CONNECTS);
    add("top, du, history", CONNECTS, REPORTS);
    add("log dump, log verify, backup list, backup verify", REPORTS);
    add("snapshot dump, snapshot summary, snapshot compare, snapshot verify", REPORTS);
    add("purge, backup prune", REPORTS, DESTROYS);
    add("reset-member", DESTROYS);
    add("init");
    add("cert list", REPORTS);
    add("cert client, cert member, cert rewrite", CONNECTS);
    add("cert revoke", CONNECTS, DESTROYS);
    add("cert renew, cert authority", CONNECTS, DESTROYS);
    add("console, member lead, failover, failover pause, failover resume", CONNECTS);
    add("lock, elect, barrier, nameservice, backup create, backup follow", CONNECTS);
    add("status, health, member list, failover status", CONNECTS, REPORTS);
    add("get, set, create, ls, stat, shell", CONNECTS, REPORTS);
    add("key get, key put, key ls, key watch, key export", CONNECTS, REPORTS);
    add("member add, member remove, member replace, restore, recover", CONNECTS, DESTROYS);
    add("tenant apply, tenant remove", CONNECTS, REPORTS, DESTROYS);
    add("tenant list", CONNECTS, REPORTS);
    add("tenant set, tenant export", CONNECTS);
    add("member rebalance, member drain", CONNECTS, DESTROYS);
    add("delete, copy, undo, key delete, key import", CONNECTS, REPORTS, DESTROYS);
  }

  private CommandTable() {}

  private static void add(String names, Trait... traits) {
    for (String name : names.split(", ")) {
      ROWS.put(name, Set.of(traits));
    }
  }

  /** Returns the commands that picocli knows, without those that only group others. */
  static Map<String, CommandSpec> actual() {
    Map<String, CommandSpec> commands = new LinkedHashMap<>();
    Main.root().getSubcommands().forEach((name, line) -> collect(name, line, commands));
    return commands;
  }

  private static void collect(String name, CommandLine line, Map<String, CommandSpec> commands) {
    CommandSpec spec = line.getCommandSpec();
    boolean runsItself =
        spec.userObject() instanceof Callable<?> && !spec.positionalParameters().isEmpty();
    if (spec.subcommands().isEmpty() || runsItself) {
      commands.put(name, spec);
    }
    spec.subcommands()
        .values()
        .forEach(sub -> collect(name + " " + sub.getCommandName(), sub, commands));
  }
}
